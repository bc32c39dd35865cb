import { createSocket } from 'node:dgram'
import { createSecureContext } from 'node:tls'
import { describe, expect, it } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import { checkTarget, createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import { BrokenTls } from '../../../common/smtp/broken-tls.ts'
import { sendMail } from '../../../common/smtp/client.ts'
import { createResolver, type MailHost, type MailResolver } from '../../../common/smtp/mx.ts'
import { type Delivered, type DeliveryOptions, submitByMx, submitMail } from '../../../common/smtp/submit.ts'
import { tryHosts } from '../../../common/smtp/try-hosts.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { makeCertificate } from '../../support/servers/certificate.ts'
import { acceptingScript, type Step, scriptServer } from '../../support/servers/smtp-script-server.ts'

const base = (port: number): DeliveryOptions => ({
  port,
  heloName: 'eu.probe.example',
  tls: 'opportunistic',
  envelope: { from: 'rt@probe.example', to: 'scout@customer.example' },
  message: Buffer.from('Subject: x\r\n\r\n'),
  deadlineMs: 20_000,
  runtime: systemRuntime,
})
const deliverToHosts = (hosts: readonly MailHost[], options: DeliveryOptions): Promise<Delivered> =>
  tryHosts(hosts, options, (turn) => sendMail({ ...options, ...turn }))
const host = (name: string, ...addresses: string[]): MailHost => ({
  host: name,
  priority: 10,
  addresses: addresses.map((address) => ({ address, family: 4 })),
})
/** The script server listens only on 127.0.0.1, so other loopback addresses refuse connections. */
const dead = '127.0.0.3'
const refuse = (say: string): Step[] => [{ say }]
/** The script up to the start of the TLS handshake. */
const starttls: Step[] = [
  { say: '220 mx' },
  { expect: /^EHLO/, say: '250-mx\r\n250 STARTTLS' },
  { expect: /^STARTTLS/, say: '220 go' },
]
const brokenTls: Step[] = [...starttls, { anything: true, close: 'end' }]

describe('delivering to one of several addresses', () => {
  it('moves on from an unreachable address to the next, and reports both attempts', async () => {
    await using server = await scriptServer(acceptingScript())
    const delivered = await deliverToHosts(
      [host('a.example', dead), host('b.example', '127.0.0.1')],
      base(server.port),
    )
    expect(delivered).toMatchObject({ host: 'b.example', address: '127.0.0.1', reply: { code: 250 } })
    expect(delivered.attempts.map(({ host, outcome }) => `${host} ${outcome}`)).toEqual([
      expect.stringMatching(/^a\.example connect: .*ECONNREFUSED/),
      'b.example accepted',
    ])
  })

  it.each<[string, Step[]]>([
    ['a greeting of 554', refuse('554 5.3.2 no service')],
    ['a greeting of 421', refuse('421 4.3.2 too busy')],
    [
      'a recipient deferred',
      acceptingScript({ rcpt: { expect: /^RCPT/, say: '450 4.2.0 greylisted' } }).slice(0, 4),
    ],
    ['a connection lost', acceptingScript({ mail: { expect: /^MAIL/, close: 'end' } }).slice(0, 3)],
  ])('tries the next address after %s', async (_, script) => {
    await using server = await scriptServer(script, acceptingScript())
    const delivered = await deliverToHosts([host('a.example', '127.0.0.1', '127.0.0.1')], base(server.port))
    expect(delivered.attempts).toHaveLength(2)
  })

  it.each<[string, Step[], object]>([
    [
      'the recipient is refused for good',
      acceptingScript({ rcpt: { expect: /^RCPT/, say: '550 5.1.1 nobody' } }).slice(0, 4),
      { category: 'permanent', reply: { code: 550 } },
    ],
    [
      'the mail may have been taken',
      acceptingScript({ accept: { expect: /^/, close: 'end' } }),
      { category: 'connection', acceptedUnknown: true },
    ],
  ])('stops if %s', async (_, script, expected) => {
    await using server = await scriptServer(script, acceptingScript())
    const sending = deliverToHosts([host('a.example', '127.0.0.1', '127.0.0.1')], base(server.port))
    await expect(sending).rejects.toMatchObject(expected)
    expect(server.connections()).toBe(1)
  })

  it('reports the most informative failure, with all attempts', async () => {
    await using server = await scriptServer(refuse('450 4.7.1 later'), refuse('nonsense'))
    const sending = deliverToHosts(
      [host('a.example', dead, '127.0.0.1', '127.0.0.1', dead)],
      base(server.port),
    )
    await expect(sending).rejects.toMatchObject({
      category: 'temporary',
      reply: { code: 450 },
      attempts: { length: 4 },
    })
  })

  it('has one deadline for all of them', async () => {
    const runtime = new FakeRuntime()
    await using server = await scriptServer(acceptingScript({ mail: { expect: /^MAIL/, stall: true } }))
    const sending = deliverToHosts([host('a.example', '127.0.0.1', '127.0.0.1')], {
      ...base(server.port),
      runtime,
    })
    const outcome = expect(sending).rejects.toMatchObject({
      category: 'deadline',
      stage: 'mail',
      attempts: { length: 1 },
    })
    await server.stalled
    await runtime.advanceAsync(20_000)
    await outcome
    expect(runtime.timerCount).toBe(0)
  })

  it.each<[string, Step[]]>([
    ['never greets', [{ stall: true }]],
    ['hangs in TLS', [...starttls, { anything: true, stall: true }]],
  ])('leaves time for the next address if the first %s', async (_, script) => {
    const runtime = new FakeRuntime()
    await using server = await scriptServer(script, acceptingScript())
    const sending = deliverToHosts([host('a.example', '127.0.0.1'), host('b.example', '127.0.0.1')], {
      ...base(server.port),
      runtime,
    })
    await server.stalled
    await runtime.advanceAsync(10_000)
    const delivered = await sending
    expect(delivered.attempts.at(-1)).toMatchObject({ outcome: 'accepted' })
    expect(delivered.attempts[0]?.outcome).toContain('was not ready within 10 s')
  })

  it('connects to no address that the policy refuses', async () => {
    await using server = await scriptServer(acceptingScript())
    const policy = createAddressPolicy()
    const options = {
      ...base(server.port),
      admit: (address: string, port: number) => checkTarget(address, port, policy),
    }
    await expect(deliverToHosts([host('a.example', '127.0.0.1')], options)).rejects.toMatchObject({
      code: 'TARGET_FORBIDDEN',
      message: expect.stringMatching(/127\.0\.0\.1 is this machine itself/),
    })
    expect(server.connections()).toBe(0)
  })
})

describe('a server with broken TLS, when TLS is optional', () => {
  const hosts = [host('a.example', '127.0.0.1')]
  const outcomes = ({ attempts }: Pick<Delivered, 'attempts'>) =>
    attempts.map(({ outcome }) => outcome.split(':')[0])
  const demand = '530 5.7.0 Must issue a STARTTLS command first'
  const insisting = acceptingScript({ mail: { expect: /^MAIL/, say: demand } }).slice(0, 3)

  it.each<[string, Step[]]>([
    ['hangs up at STARTTLS', [...starttls.slice(0, 2), { expect: /^STARTTLS/, close: 'end' }]],
    ['hangs up in the handshake', brokenTls],
    ['speaks something else', [...starttls, { anything: true, say: 'what?' }]],
  ])('gets the message in plain text if it %s, and the next one without a TLS attempt', async (_, script) => {
    await using server = await scriptServer(script, acceptingScript())
    const options = { ...base(server.port), brokenTls: new BrokenTls(systemRuntime) }
    expect(outcomes(await deliverToHosts(hosts, options))).toEqual([
      expect.stringMatching(/^(starttls|tls)$/),
      'accepted',
    ])
    expect(outcomes(await deliverToHosts(hosts, options))).toEqual(['accepted'])
  })

  it('has half of the time for its handshake if it is the only one', async () => {
    const runtime = new FakeRuntime()
    await using server = await scriptServer([...starttls, { anything: true, stall: true }], acceptingScript())
    const sending = deliverToHosts(hosts, { ...base(server.port), runtime })
    await server.stalled
    await runtime.advanceAsync(10_000)
    expect(outcomes(await sending)).toEqual(['tls', 'accepted'])
  })

  it('is reported as a TLS failure even if it then rejects plain text', async () => {
    await using server = await scriptServer(brokenTls, insisting, brokenTls, insisting)
    const options = { ...base(server.port), brokenTls: new BrokenTls(systemRuntime) }
    for (const _ of ['first mail', 'next mail'])
      await expect(deliverToHosts(hosts, options)).rejects.toMatchObject({
        category: 'tls',
        attempts: { length: 2 },
      })
  })

  it('never gets plain text if TLS is required', async () => {
    await using server = await scriptServer(brokenTls)
    const options = { ...base(server.port), brokenTls: new BrokenTls(systemRuntime) }
    options.brokenTls.add('127.0.0.1', server.port)
    const sending = deliverToHosts(hosts, { ...options, tls: 'required' })
    await expect(sending).rejects.toMatchObject({ category: 'tls', attempts: { length: 1 } })
  })

  const certificate = makeCertificate()
  it.skipIf(certificate === undefined)(
    'gets TLS again once it is repaired and rejects plain text',
    async () => {
      const repaired: Step[] = [
        ...starttls.slice(0, 2),
        { expect: /^STARTTLS/, say: '220 go', tls: createSecureContext(certificate) },
        ...acceptingScript().slice(1),
      ]
      await using server = await scriptServer(insisting, repaired)
      const options = { ...base(server.port), brokenTls: new BrokenTls(systemRuntime) }
      options.brokenTls.add('127.0.0.1', server.port)
      expect(outcomes(await deliverToHosts(hosts, options))).toEqual(['mail', 'accepted'])
      expect((await deliverToHosts(hosts, options)).tls?.protocol).toBe('TLSv1.3')
    },
  )

  it.skipIf(certificate === undefined)('gets plain text too if its TLS is too old', async () => {
    const context = createSecureContext({
      ...certificate,
      maxVersion: 'TLSv1.1',
      minVersion: 'TLSv1.1',
      ciphers: 'DEFAULT@SECLEVEL=0',
    })
    const old: Step[] = [...starttls.slice(0, 2), { expect: /^STARTTLS/, say: '220 go', tls: context }]
    await using server = await scriptServer(old, acceptingScript())
    expect(outcomes(await deliverToHosts(hosts, base(server.port)))).toEqual(['tls', 'accepted'])
  })
})

describe('resolving the server', () => {
  it('submits to an explicitly named host', async () => {
    await using server = await scriptServer(acceptingScript())
    const delivered = await submitMail({ ...base(server.port), host: 'localhost' })
    expect(delivered).toMatchObject({ host: 'localhost', address: '127.0.0.1' })
  })

  it("follows the MX of the recipient's domain", async () => {
    await using server = await scriptServer(acceptingScript())
    const resolver: MailResolver = {
      resolveMx: async (domain) => [{ exchange: `mx.${domain}`, priority: 5 }],
      resolve4: async () => ['127.0.0.1'],
      resolve6: async () => [],
    }
    expect((await submitByMx({ ...base(server.port), resolver })).host).toBe('mx.customer.example')
  })

  it('ends at the deadline when DNS does not respond', async () => {
    const runtime = new FakeRuntime()
    const silent = () => new Promise<never>(() => {})
    const resolver: MailResolver = { resolveMx: silent, resolve4: silent, resolve6: silent }
    const outcome = expect(submitByMx({ ...base(25), runtime, resolver })).rejects.toMatchObject({
      code: 'DNS_UNAVAILABLE',
    })
    await runtime.advanceAsync(20_000)
    await outcome
  })

  it('queries the given DNS servers on their port, and treats REFUSED as temporary', async () => {
    const asked: string[] = []
    const server = createSocket('udp4')
    server.on('message', (query, from) => {
      asked.push(query.subarray(13, 13 + (query[12] ?? 0)).toString())
      const answer = Buffer.from(query)
      answer.writeUInt16BE(0x8185, 2) // a response, REFUSED
      server.send(answer, from.port, from.address)
    })
    await new Promise<void>((resolve) => server.bind(0, '127.0.0.1', resolve))
    const resolver = createResolver([`127.0.0.1:${server.address().port}`], 1000)
    await expect(submitByMx({ ...base(25), resolver })).rejects.toMatchObject({
      code: 'DNS_UNAVAILABLE',
      temporary: true,
    })
    expect(new Set(asked)).toEqual(new Set(['customer']))
    await new Promise<void>((resolve) => server.close(resolve))
  })
})
