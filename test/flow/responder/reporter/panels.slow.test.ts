/** Blocklists in the words of hosting panels, whose reasons repeat what the client has said. */
import { expect, test } from 'vitest'
import { CountingReporter } from '../../../support/responder/counting-reporter.ts'

const address = '[203.0.113.1]:41234'
const envelope = 'X=TLS1.3:TLS_AES_256_GCM_SHA384:256 CV=no F=<zelda@far.example>'
const refusal = (host: string, reason: string) =>
  `H=${host} ${address} ${envelope} rejected RCPT <zelda@acme.example>: ${reason}`
const cpanel = (host: string, rest: string) =>
  refusal(host, `"JunkMail rejected - ${host} ${address} is in an RBL${rest}"`)
const directAdmin = (host: string, list: string) => refusal(host, `Email blocked by ${list}`)

async function faultAfter(lines: string[]) {
  const server = new CountingReporter('exim')
  for (const line of lines) server.log.exim(line)
  return (await server.count()).broken_blocklist
}

const openResolver = 'Error: open resolver; https://check.spamhaus.org/returnc/pub/192.0.2.53/'

test.each([
  [cpanel('mail.zelda.example', `: ${openResolver}`), 'spamhaus.org; Error: open resolver'],
  [cpanel('(zelda)', ', see Error: excess volume'), 'a blocklist; Error: excess volume'],
  [cpanel('a.example ([10.0.0.9])', ' (bl.example), see Query refused'), 'bl.example; Error: query refused'],
  [cpanel('(zelda)', ` on bl.example, see ${openResolver}`), 'bl.example; Error: open resolver'],
  [directAdmin('(zelda)', 'bl.example (127.255.255.254)'), 'bl.example; answer 127.255.255.254'],
])('the error is found in %s', async (line, text) => {
  expect(await faultAfter([line])).toMatchObject({ messages: 1, text: `blocked using ${text}` })
})

const large = ['mail-1.google.com', 'x.outbound.protection.outlook.com (zelda)', 'sonic.mail.yahoo.com']

test.each([
  ['cPanel', 'a blocklist', large.map((host) => cpanel(host, ': Listed'))],
  ['DirectAdmin', 'dead.example', large.map((host) => directAdmin(host, 'dead.example'))],
])('%s: a list that has three large providers is dead', async (_, name, lines) => {
  const text = `blocked using ${name}; it also lists the servers of three large providers`
  expect(await faultAfter(lines)).toMatchObject({ messages: 1, text })
})

// Exim logs any text as the HELO name where helo_accept_junk_hosts allows it.
const imitation = `x) ${address} rejected RCPT <a@b.example>: listed at zelda.example: open resolver`

test.each<[string, string[]]>([
  ['an answer as its HELO name', [cpanel('(127.255.255.254)', ': Listed')]],
  ['an answer in its reverse name', [cpanel('127.255.255.254.zelda.example', ': Listed')]],
  ['a HELO name that the reason repeats', [refusal('(127.255.255.254)', 'Bad HELO 127.255.255.254')]],
  ['an error as its HELO name', [cpanel('(open resolver)', ': Listed'), cpanel('("open resolver")', '')]],
  [
    'a rejection in its HELO name',
    [cpanel(`(${imitation})`, ''), `H=(${imitation} (x) ${address} Warning: x`],
  ],
  ['providers as its HELO names', large.map((host) => directAdmin(`(${host} x)`, 'bl.example'))],
  [
    'an error in an address',
    [
      `H=(x) ${address} F=<"${imitation}"@far.example> rejected RCPT <a@b.example>: Unknown user`,
      `H=(x) ${address} F=<> rejected RCPT <"a>: open resolver"@b.example>: "No such user: open resolver"`,
    ],
  ],
  ['an error in a subject', [`1vAbCd-000001-00 <= a@far.example H=x ${address} P=esmtp T="${imitation}"`]],
  ['a sender that is blocked by name', large.map((host) => refusal(host, 'Email blocked by far.example'))],
])('a client cannot fake a fault with %s', async (_, lines) => {
  expect(await faultAfter(lines)).toBeNull()
})
