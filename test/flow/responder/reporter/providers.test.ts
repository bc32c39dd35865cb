/** What counts as a delivery and as a rejection, and what is quoted. */
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { providerOf } from '../../../../common/mail-providers.ts'
import { otherProviders, providers } from '../../../../coordinator/core/reporters/providers.ts'
import { CountingReporter, dayS } from '../../../support/responder/counting-reporter.ts'
import { testId } from '../../../support/responder/fake-reporter.ts'
import { type Attempt, exchangers, type Provider, systems } from '../../../support/responder/mail-log.ts'

const rejections: Record<Provider, [stage: Required<Attempt>['stage'], reply: string, quote: string]> = {
  google: [
    'end of DATA',
    '550-5.7.25 [192.0.2.9] The IP address sending this message does not have a\n550 5.7.25 PTR record setup',
    '550 5.7.25 ... does not have a PTR record ...',
  ],
  outlook: [
    'MAIL FROM',
    "550 5.7.1 Unfortunately, messages from [192.0.2.9] weren't sent. It is on our block list (S3150).",
    '550 5.7.1 ... messages from [192.0.2.9] ... block list (S3150).',
  ],
  microsoft_365: [
    'RCPT TO',
    '550 5.7.511 Access denied, banned sender[192.0.2.9]. Write to zelda@x.example',
    '550 5.7.511 Access denied, banned ...',
  ],
  yahoo: ['MAIL FROM', '553 5.7.2 [TSS09] Zelda', '553 5.7.2 [TSS09] ...'],
  apple: ['end of DATA', '554 5.7.1 [HM08] Subject: Zelda is listed', '554 5.7.1 [HM08] ...'],
  gmx: [
    'greeting',
    '554-web.de Nemesis\n554-No SMTP service\n554 IP address is block listed.',
    '554 ... No SMTP service IP address is block listed.',
  ],
  t_online: ['greeting', '554 IP=192.0.2.9 - A problem occurred.', '554 ... A problem occurred.'],
  orange: ['end of DATA', '550 5.2.0 Mail rejete. Mail rejected. OFR_506 [506]', '550 5.2.0 ... OFR_506 ...'],
  comcast: ['greeting', '554 see http://postmaster.example/codes#BL000010', '554 ... BL000010'],
  proofpoint: ['greeting', '554 Blocked - see https://zelda.example', '554 Blocked - see ...'],
  mimecast: ['RCPT TO', '550 Poor Reputation Sender', '550 Poor Reputation Sender'],
  other: [
    'RCPT TO',
    '554 5.7.1 mx.zelda.example[192.0.2.1] s1234 name service error for name=zelda.example',
    '554 5.7.1 ...',
  ],
}

test.each(systems)('%s: each provider is known by its MX, and quoted without names', async (system) => {
  const server = new CountingReporter(system)
  const expected = (Object.keys(exchangers) as Provider[]).map((provider) => {
    const [stage, reply, response] = rejections[provider]
    server.log.send({ provider, stage, reply, login: 's1234' })
    server.log.send({ provider, recipients: 2 })
    return { provider, delivered: 2, rejected: 1, last_rejection: { response, delivered_since: 2 } }
  })
  expect((await server.count()).providers).toMatchObject(expected)
})

test.each(systems)('%s: recipients, sizes, bounces, tests and local hops do not count', async (system) => {
  const server = new CountingReporter(system)
  const { log } = server
  for (const reply of [
    '550-5.1.1 The email account that you tried to reach does not exist.',
    '550 5.4.1 Recipient address rejected: Access denied. AS(201806281)',
    '550 5.5.0 Requested action not taken: mailbox unavailable (S2017062302).',
    "554 delivery error: dd This user doesn't have a yahoo.com account (spam@yahoo.com)",
    '552 1 Requested mail action aborted, mailbox not found',
    '554 30 Sorry, your message cannot be delivered. This mailbox is disabled (554.30).',
    '550 5.7.1 <zelda@x.example>: User unknown',
    '554 5.7.1 <zelda@gmial.example>: Relay access denied',
    '552 5.2.2 Over quota',
    '554 5.7.1 <zelda@x.example>: Recipient address rejected: Not on file',
    '525 5.7.13 Switched off',
    '550 5.5.0 This recipient account is blocked',
    '450 4.7.1 Greylisted by policy',
  ])
    log.send({ reply })
  log.send({ stage: 'MAIL FROM', reply: '552 5.3.4 Message size exceeds fixed limit' })
  log.send({ stage: 'greeting', reply: '521 gmial.example does not accept mail' })
  for (const message of [{ from: '' }, { messageId: `${testId(1)}.out@acme.example` }]) {
    log.send(message)
    log.send({ ...message, reply: '550 5.7.1 Blocked' })
  }
  const id = log.arrive()
  log.postfix('smtp', `${id}: to=<a@b>, relay=127.0.0.1[127.0.0.1]:10024, dsn=2.0.0, status=sent (250)`)
  log.postfix('lmtp', `${id}: to=<a@b>, relay=store[192.0.2.3]:2003, dsn=2.0.0, status=sent (250)`)
  log.exim(`${id} => a@b R=amavis T=amavis H=localhost [127.0.0.1] C="250"`)
  log.exim(`${id} => a <a@b> R=local_user T=mail_spool`)
  expect((await server.count()).providers).toEqual([])
})

test('a greeting that Postfix defers counts once for each recipient, also over days', async () => {
  const server = new CountingReporter('postfix')
  const { log } = server
  const ids = [log.arrive(), log.arrive()]
  const refusal = `host ${exchangers.gmx}[192.0.2.1] refused to talk to me: 554 No SMTP service`
  const suspended = `status=deferred (delivery temporarily suspended: ${refusal})`
  for (const rejected of [4, 0]) {
    for (const id of ids) {
      log.attempt(id, { provider: 'gmx', stage: 'greeting', reply: '554 No SMTP service' })
      log.postfix('error', `${id}: to=<zelda@web.de>, relay=none, dsn=4.0.0, ${suspended}`)
    }
    const recent = { delivered: 0, rejected: 4, rejected_recipients: 3, rejected_messages: 2 }
    expect((await server.count()).providers).toMatchObject([{ rejected, recent }])
    log.nowS += 2 * dayS
  }
})

test('more deferred messages than the state holds are admitted, and hide no bounce', async () => {
  const server = new CountingReporter('postfix')
  for (let at = 0; at < 5; at++)
    server.log.attempt(`A${at}`, { provider: 'gmx', stage: 'greeting', reply: '554 No SMTP service' })
  server.log.send({ reply: '550 5.7.1 Blocked' })
  server.write(
    'program',
    readFileSync(server.at('program'), 'utf8').replace(/rows_max = \d+/, 'rows_max = 4'),
  )
  expect(await server.count()).toMatchObject({
    is_partial: true,
    providers: [{ rejected: 1 }, { rejected: 4 }],
  })
})

test('the reporter and the coordinator know the same providers', () => {
  const program = readFileSync(new CountingReporter('postfix').at('program'), 'utf8')
  const ids = [...program.matchAll(/add_provider\("(\w+)"/g)].map(([, id]) => id)
  expect(ids).toEqual([...providers.keys(), otherProviders])
  expect(ids).toEqual(Object.keys(exchangers))
})

// The others have MX hosts for several brands, whose mailboxes are on different servers.
test.each(['google', 'outlook', 'microsoft_365', 'proofpoint', 'mimecast'])(
  'discovery knows every MX name that the reporter has for %s',
  (id) => {
    const program = readFileSync(new CountingReporter('postfix').at('program'), 'utf8')
    const domains = program.match(`add_provider\\("${id}", "(.+)"`)?.[1]?.split(' ') ?? ['']
    const name = expect.stringContaining(providers.get(id)?.name ?? id)
    expect(domains.map((domain) => providerOf(`mx.${domain}`)?.name)).toEqual(domains.map(() => name))
  },
)

test('these count after RCPT TO, and are quoted whole', async () => {
  const server = new CountingReporter('postfix')
  const replies = [
    '550 5.7.1 Recipient address rejected: SPF check failed',
    '550 5.7.1 Message rejected due to local policy',
    '550 DMARC check failed',
    '550 5.1.0 sender rejected',
    '501 5.1.0 Invalid sender',
    '553 5.1.8 Domain of sender address does not exist',
    '554 Host network not allowed',
    '554 Message not allowed',
    '553 Message filtered',
  ]
  const ids = Object.keys(exchangers) as Provider[]
  for (const [at, reply] of replies.entries()) server.log.send({ provider: ids[at] ?? 'other', reply })
  expect((await server.count()).providers.map((one) => one.last_rejection?.response)).toEqual(replies)
})
