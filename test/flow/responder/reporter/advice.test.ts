/** What the reporter quotes from a rejection is enough to say who can lift the block. */
import { expect, test } from 'vitest'
import { providerRejecting } from '../../../../coordinator/core/warnings/kinds/reporter/provider-rejecting.ts'
import { CountingReporter } from '../../../support/responder/counting-reporter.ts'
import { exchangers, type Provider, systems } from '../../../support/responder/mail-log.ts'

const ids = Object.keys(exchangers) as Provider[]

const rejections: [reply: string, quote: string, advice: string][] = [
  ["553 5.7.1 Zelda, you are in Spamhaus's list", '553 5.7.1 ... Spamhaus ...', 'Spamhaus'],
  ['553 5.7.1 On Proofpoint’s list', '553 5.7.1 ... Proofpoint ...', 'Proofpoint'],
  ['550 See <https://www.spamhaus.org/query/domain/zelda.example>', '550 ... spamhaus.org', 'Spamhaus'],
  ['554 blocked using zelda123.zen.dq.spamhaus.net;', '554 blocked using spamhaus.net', 'Spamhaus'],
  [
    '554 5.7.0 Blocked - see https://support.proofpoint.com/dnsbl-lookup.cgi?ip=192.0.2.9',
    '554 5.7.0 Blocked - see proofpoint.com',
    'Proofpoint',
  ],
  ['550 Ref http://csi.cloudmark.com/reset-request/?ip=192.0.2.9', '550 ... cloudmark.com', 'Cloudmark'],
  ['554 Listed: http://postmaster.example/codes#BL000110', '554 ... BL000110', 'Cloudmark'],
  [
    '550-"JunkMail rejected - zelda.example [192.0.2.9]:41234 is in an\n550 RBL: https://spamcop.net/bl?zelda"',
    '550 JunkMail rejected ... is in an RBL: spamcop.net',
    'SpamCop',
  ],
  [
    '554 Blocked: http://www.barracudanetworks.com/reputation/?ip=192.0.2.9',
    '554 ... barracudanetworks.com/reputation',
    'Barracuda',
  ],
  ["554 blocked using 'zelda.combined.mail.abusix.zone'", '554 blocked using abusix.zone', 'Abusix'],
  [
    '554 blocked using zen.spamhaus.org; Error: open resolver',
    '554 blocked using zen.spamhaus.org; ... open resolver',
    'administrator',
  ],
  ['550 5.7.1 See the guidelines regarding PTR records', '550 5.7.1 ... PTR records', 'reverse DNS'],
  ['550 No rDNS for Zelda', '550 ... rDNS ...', 'reverse DNS'],
  ['550 SPF-check failed for zelda.example', '550 SPF-check failed ...', 'SPF'],
  ['550 5.7.515 Access denied, Zelda', '550 5.7.515 Access denied, ...', 'SPF'],
  [
    '550 5.7.1 zelda@proofpoint.com https://spamhaus.org.zelda.example/spamhaus.org notcloudmark.com "Spamhaus"',
    '550 5.7.1 ...',
    'Ask for removal',
  ],
]

test.each(systems)('%s: the quote keeps who is behind a block, and no more of a link', async (system) => {
  const found: string[][] = []
  const known = ids.filter((id) => id !== 'other')
  for (let from = 0; from < rejections.length; from += known.length) {
    const server = new CountingReporter(system)
    for (const [at, [reply]] of rejections.slice(from, from + known.length).entries())
      server.log.send({ provider: known[at] ?? 'other', reply })
    for (const { provider, last_rejection } of (await server.count()).providers) {
      const response = last_rejection?.response ?? ''
      const facts = { host: 'mx1', provider, delivered: 0, rejected: 3, response }
      found.push([
        response,
        providerRejecting.brief(facts, { now_ms: 0, mail_arrives: true })?.notes?.[0] ?? '',
      ])
    }
  }
  expect(found).toEqual(rejections.map(([, quote, advice]) => [quote, expect.stringContaining(advice)]))
})
