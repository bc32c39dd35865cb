import { createSecureContext } from 'node:tls'
import { describe, expect, it, onTestFinished } from 'vitest'
import { instantNow, systemRuntime } from '../../../common/runtime.ts'
import { createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import type { MailResolver } from '../../../common/smtp/mx.ts'
import type { TargetOf } from '../../../common/wire/assignment.ts'
import { type AttemptOutcome, createRunner } from '../../../probe/runner/runner.ts'
import { jobOrder } from '../../../probe/runner/test-order.ts'
import type { Sign } from '../../../probe/sending/dkim-signer.ts'
import { Installation } from '../../support/probe/installation.ts'
import { testPlan, uuidOf } from '../../support/probe/plans.ts'
import { enrolledIdentity, noPassword, temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { expired } from '../../support/servers/certificate.ts'
import { acceptingScript, type Step, scriptServer } from '../../support/servers/smtp-script-server.ts'

const loopback = '127.0.0.1'
const fault = (code: string) => Promise.reject(Object.assign(new Error(code), { code }))
/** A DNS in which customer.example has one mail server, on loopback. */
const zone: MailResolver = {
  resolveMx: async (domain) =>
    domain === 'customer.example' ? [{ exchange: 'mx.customer.example', priority: 10 }] : fault('ENOTFOUND'),
  resolve4: async (host) => (host === 'mx.customer.example' ? [loopback] : fault('ENOTFOUND')),
  resolve6: () => fault('ENODATA'),
}

type Options = { resolver?: MailResolver; allowed?: string[]; budgetMs?: number; sign?: Sign }

/** One probe's sender, for any number of tests. */
function sender(options: Options = {}): (target: TargetOf<'roundtrip'>) => PromiseLike<AttemptOutcome> {
  const directory = temporaryDirectory()
  onTestFinished(directory.remove)
  const identity = enrolledIdentity(new Installation(), directory.path, systemRuntime.wallMs())
  const policy = createAddressPolicy(options.allowed ?? ['127.0.0.0/8'])
  const runner = createRunner({
    runtime: systemRuntime,
    identity,
    resolver: options.resolver ?? zone,
    policy,
    passwordOf: noPassword,
    sign: options.sign,
    heloName: () => 'eu.probe.example',
  })
  return (target) => {
    const order = jobOrder(uuidOf(3), { id: uuidOf(4), cause: 'test_now', plan: testPlan({ target }) })
    const how = { budgetMs: options.budgetMs ?? 10_000, signal: new AbortController().signal }
    return runner.send(order, instantNow(systemRuntime), how)
  }
}

const send = async (target: TargetOf<'roundtrip'>, options?: Options) => await sender(options)(target)

const address = 'scout@customer.example'
const failureOf = (outcome: AttemptOutcome) => (outcome.kind === 'failed' ? outcome.failure : undefined)

describe('an attempt to send', () => {
  it('goes to the mail server of the domain, with one stable sender and its HELO name', async () => {
    await using server = await scriptServer(acceptingScript())
    const outcome = await send({ address, port: server.port })
    expect(outcome).toMatchObject({
      kind: 'sent',
      sent: { detail: { mx: 'mx.customer.example', address: loopback } },
    })
    expect(server.received[0]).toBe('EHLO eu.probe.example')
    expect(server.received[1]).toMatch(/^MAIL FROM:<rt@eu\.probe\.example>/)
    expect(server.received[2]).toMatch(/^RCPT TO:<scout@customer\.example>/)
  })

  it.each([
    ['refuses', 5, ['127.0.0.2'], { outcome: 'unreachable', reason_code: 'connection_refused' }],
    ['has no address', 5, [], { outcome: 'dns' }],
    ['refuses, but is no better', 10, ['127.0.0.2'], undefined],
  ])('names another MX that %s', async (_, priority, addresses, failure) => {
    await using server = await scriptServer(acceptingScript())
    const resolver: MailResolver = {
      ...zone,
      resolveMx: async (domain) => [{ exchange: 'mx0.example', priority }, ...(await zone.resolveMx(domain))],
      resolve4: async (host) => (host === 'mx0.example' ? addresses : [loopback]),
    }
    const outcome = await send({ address, port: server.port }, { resolver })
    const detail = outcome.kind === 'sent' ? outcome.sent.detail : {}
    expect(detail.mx).toBe('mx.customer.example')
    expect(detail.preferred_mx).toEqual(failure && expect.objectContaining({ ...failure, mx: 'mx0.example' }))
  })

  it('sends the message as it was signed', async () => {
    await using server = await scriptServer(acceptingScript())
    const sign: Sign = async (message) => Buffer.from(`DKIM-Signature: v=1\r\n${message}`)
    await send({ address, port: server.port }, { sign })
    expect(server.received).toContainEqual(expect.stringMatching(/^DKIM-Signature: v=1\r\nDate: /))
  })

  const rcpt = (say: string): Step[] => acceptingScript({ rcpt: { expect: /^RCPT/, say } }).slice(0, 4)
  it.each<[what: string, script: Step[], outcome: string, permanent: boolean]>([
    ['an unknown user', rcpt('550 5.1.1 no such user'), 'refused', true],
    ['a relay that is denied', rcpt('554 5.7.1 Relay access denied'), 'refused', true],
    [
      'a blocklist',
      rcpt('554 5.7.1 Client host [192.0.2.1] blocked using zen.spamhaus.org'),
      'blocked',
      true,
    ],
    ['greylisting', rcpt('450 4.2.0 Greylisted, come back later'), 'deferred', false],
    ['a filter without its scanner', rcpt('451 4.7.1 Cannot validate the message now'), 'deferred', false],
    ['a bare request to come back', rcpt('451 Try again later'), 'deferred', false],
    ['a poor reputation for now', rcpt('421 4.7.0 low reputation of the sending IP'), 'blocked', false],
    ['a greeting of 554', [{ say: '554 5.3.2 no service here' }], 'refused', true],
    ['a greeting of 421', [{ say: '421 4.3.2 shutting down' }], 'deferred', false],
    ['a server that hangs up', [{ say: '220 mx', close: 'end' }], 'unreachable', false],
    ['a server that speaks something else', [{ raw: 'SSH-2.0-OpenSSH_9.2\r\n' }], 'unreachable', false],
  ])('fails because of %s', async (_, script, outcome, permanent) => {
    await using server = await scriptServer(script)
    const failure = failureOf(await send({ address, port: server.port }))
    expect(failure).toMatchObject({ outcome, permanent, detail: { address: loopback } })
    expect(failure?.detail.reason).not.toBe('')
  })

  it('fails with a TLS error if TLS is required and not offered', async () => {
    await using server = await scriptServer(acceptingScript())
    expect(failureOf(await send({ address, port: server.port, tls: 'required' }))).toMatchObject({
      outcome: 'tls',
      permanent: false,
    })
  })

  describe('to a server whose certificate has expired', () => {
    const ehlo = { expect: /^EHLO/, say: '250-mx\r\n250 STARTTLS' }
    const tls = createSecureContext(expired('mx.customer.example'))
    const script: Step[] = [
      { say: '220 mx' },
      ehlo,
      { expect: /^STARTTLS/, say: '220 go', tls },
      ...acceptingScript().slice(1),
    ]
    const certificate = { subject: 'mx.customer.example', problem: expect.stringMatching(/^expired on /) }

    it('passes, as between mail servers, and reports the certificate', async () => {
      await using server = await scriptServer(script)
      expect(await send({ address, port: server.port })).toMatchObject({
        kind: 'sent',
        sent: { detail: { certificate } },
      })
    })

    it('fails if TLS is required', async () => {
      await using server = await scriptServer(script)
      expect(failureOf(await send({ address, port: server.port, tls: 'required' }))).toMatchObject({
        outcome: 'tls',
        detail: { certificate, reason: expect.stringMatching(/^The certificate of the server expired on /) },
      })
    })
  })

  it('skips TLS for a server that failed at TLS last time', async () => {
    const ehlo = { expect: /^EHLO/, say: '250-mx\r\n250 STARTTLS' }
    const broken: Step[] = [{ say: '220 mx' }, ehlo, { expect: /^STARTTLS/, close: 'end' }]
    await using server = await scriptServer(broken, acceptingScript({ ehlo }))
    const sendTo = sender()
    for (const connections of [2, 3]) {
      expect(await sendTo({ address, port: server.port })).toMatchObject({ kind: 'sent' })
      expect(server.connections()).toBe(connections)
    }
    expect(server.received.filter((line) => line === 'STARTTLS')).toHaveLength(1)
  })

  it('ends at its time limit when the server does not respond', async () => {
    await using server = await scriptServer([{ stall: true }])
    const failure = failureOf(await send({ address, port: server.port }, { budgetMs: 1000 }))
    expect(failure).toMatchObject({ outcome: 'unreachable', detail: { stage: 'banner' } })
  })

  it('counts as sent when the reply to the final dot is lost', async () => {
    await using server = await scriptServer(acceptingScript({ accept: { expect: /^/, close: 'end' } }))
    expect(await send({ address, port: server.port })).toMatchObject({
      kind: 'sent',
      sent: { detail: { stage: 'accept' } },
    })
  })

  it.each<[what: string, resolver: Partial<MailResolver>, permanent: boolean]>([
    ['the domain does not exist', { resolveMx: () => fault('ENOTFOUND') }, true],
    ['the domain takes no mail', { resolveMx: async () => [{ exchange: '', priority: 0 }] }, true],
    ['no mail server has an address', { resolve4: () => fault('ENODATA') }, true],
    ['DNS does not answer', { resolveMx: () => fault('ETIMEOUT') }, false],
  ])('fails with a DNS error when %s', async (_, changes, permanent) => {
    const failure = failureOf(await send({ address }, { resolver: { ...zone, ...changes } }))
    expect(failure).toMatchObject({ outcome: 'dns', permanent })
  })

  it('is not made to a disallowed target address', async () => {
    const failure = failureOf(await send({ address }, { allowed: [] }))
    expect(failure).toMatchObject({ outcome: 'not_run', permanent: true })
    expect(failure?.detail.reason).toContain('this machine itself')
  })
})
