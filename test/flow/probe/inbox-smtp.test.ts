import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { createSecureContext } from 'node:tls'
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { silentLogger } from '../../../common/log.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { type SendOptions, sendMail } from '../../../common/smtp/client.ts'
import { type Certificate, certificateIn } from '../../../probe/inbox/certificate.ts'
import { type OnMail, type ReturnedMail, rawBytesMax } from '../../../probe/inbox/inbox.ts'
import { selfSigned } from '../../../probe/inbox/self-signed.ts'
import { createSmtpInbox, type SmtpInbox, type SmtpInboxOptions } from '../../../probe/inbox/smtp.ts'
import { recordingLogger, temporaryDirectory } from '../../support/probe/probe-parts.ts'

const returnAddress = 'rt@eu.probe.example'
const started: SmtpInbox[] = []
afterEach(async () => {
  vi.useRealTimers()
  await Promise.all(started.splice(0).map((inbox) => inbox.stop()))
})

async function inboxWith(onMail: OnMail, changes: Partial<SmtpInboxOptions> = {}) {
  const inbox = createSmtpInbox({
    host: '127.0.0.1',
    port: 0,
    returnAddress,
    onMail,
    runtime: systemRuntime,
    logger: silentLogger,
    ...changes,
  })
  started.push(inbox)
  await inbox.start()
  const port = inbox.address()?.port ?? 0
  const send = (more: Partial<SendOptions> = {}) =>
    sendMail({
      address: '127.0.0.1',
      port,
      host: 'eu.probe.example',
      heloName: 'mx.customer.example',
      tls: 'opportunistic',
      envelope: { from: '', to: returnAddress },
      message: Buffer.from('Subject: returned\r\n\r\n.dot\r\n'),
      deadlineMs: 20_000,
      runtime: systemRuntime,
      ...more,
    })
  return { inbox, port, send }
}

/** Sends each line after the previous reply, then disconnects. Returns the last reply. */
async function dialogue(port: number, lines: readonly string[]): Promise<string> {
  const socket = connect(port, '127.0.0.1').on('error', () => {})
  const closed = once(socket, 'close')
  const answer = async () => String(await Promise.race([once(socket, 'data'), closed]))
  let last = await answer()
  for (const line of lines) {
    socket.write(`${line}\r\n`)
    last = await answer()
  }
  socket.end()
  await closed
  return last
}

describe("the probe's own inbox", () => {
  it('replies 250 only after the message is recorded, and records its arrival time', async () => {
    const order: string[] = []
    const mails: ReturnedMail[] = []
    const { inbox, send } = await inboxWith(async (mail) => {
      mails.push(mail)
      await new Promise((resolve) => setImmediate(resolve))
      order.push('recorded')
      return 'recorded'
    })
    const before = systemRuntime.monotonicMs()
    const result = await send()
    order.push('told')
    expect(order).toEqual(['recorded', 'told'])
    const [mail] = mails
    expect(mail).toMatchObject({ via: 'smtp', envelope: { from: '', to: returnAddress } })
    expect(mail?.raw.toString()).toBe('Subject: returned\r\n\r\n.dot\r\n')
    expect(mail?.connectedAtMonotonicMs).toBeGreaterThanOrEqual(before)
    expect(mail?.receivedAtMonotonicMs).toBeGreaterThanOrEqual(
      mail?.connectedAtMonotonicMs ?? Number.POSITIVE_INFINITY,
    )
    expect(result.capabilities).toMatchObject({ starttls: false, auth: [], sizeMax: rawBytesMax })
    expect(inbox.counters()).toMatchObject({ received: 1, recorded: 1 })
    expect(inbox.state()).toMatchObject({
      ok: true,
      detail: expect.stringMatching(/^listening on 127\.0\.0\.1 port \d+$/),
    })
  })

  it('sends its banner without delay', async () => {
    const { port } = await inboxWith(async () => 'recorded')
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
    const banner = dialogue(port, [])
    while (vi.getTimerCount() === 0) await new Promise((resolve) => setImmediate(resolve))
    vi.advanceTimersByTime(1)
    expect(await banner).toMatch(/^220 /)
  })

  it('accepts mail only for its return address, ignoring case', async () => {
    const { inbox, send } = await inboxWith(async () => 'recorded')
    await expect(send({ envelope: { from: '', to: 'other@eu.probe.example' } })).rejects.toMatchObject({
      stage: 'rcpt',
      reply: { code: 550, enhanced: '5.1.1' },
    })
    await send({ envelope: { from: 'mailer@customer.example', to: 'RT@EU.probe.example' } })
    expect(inbox.counters()).toMatchObject({ refused_recipients: 1, recorded: 1 })
  })

  it('recognizes a return address with an internationalized domain', async () => {
    const { inbox, send } = await inboxWith(async () => 'recorded', {
      returnAddress: 'rt@xn--zrich-kva.example',
    })
    await send({ envelope: { from: '', to: 'rt@xn--zrich-kva.example' } })
    expect(inbox.counters()).toMatchObject({ recorded: 1 })
  })

  it.each(['postmaster', 'Postmaster', 'POSTMASTER@EU.probe.example'])(
    'accepts a message to %s, logs it and drops it',
    async (to) => {
      const { logger, logged } = recordingLogger()
      const onMail = vi.fn<OnMail>()
      const { inbox, port } = await inboxWith(onMail, { logger })
      const answer = await dialogue(port, [
        'EHLO mx.customer.example',
        'MAIL FROM:<admin@customer.example>',
        `RCPT TO:<${to}>`,
        'DATA',
        'Subject: Your probe\r\n\r\nis loud.\r\n.',
      ])
      expect(answer).toMatch(/^250 /)
      expect(await logged('postmaster')).toMatchObject({
        from: 'admin@customer.example',
        subject: 'Your probe',
      })
      expect(onMail).not.toHaveBeenCalled()
      expect(inbox.counters()).toMatchObject({ postmaster: 1, received: 0 })
    },
  )

  it('rejects the postmaster of other domains', async () => {
    const { send } = await inboxWith(async () => 'recorded')
    await expect(send({ envelope: { from: '', to: 'postmaster@probe.example' } })).rejects.toMatchObject({
      reply: { code: 550 },
    })
  })

  it('accepts and drops unrelated messages', async () => {
    const { inbox, send } = await inboxWith(async () => 'not_ours')
    expect((await send()).reply.code).toBe(250)
    expect(inbox.counters()).toMatchObject({ not_ours: 1, recorded: 0 })
  })

  it('defers the message when recording fails', async () => {
    const { inbox, send } = await inboxWith(() => Promise.reject(new Error('disk full: /secret/path')))
    await expect(send()).rejects.toMatchObject({
      stage: 'accept',
      category: 'temporary',
      reply: { code: 451, text: expect.not.stringContaining('secret') },
    })
    expect(inbox.counters()).toMatchObject({ failed: 1 })
  })

  it('rejects oversized messages, whether or not the size is declared', async () => {
    const seen: ReturnedMail[] = []
    const { send } = await inboxWith(async (mail) => {
      seen.push(mail)
      return 'recorded'
    })
    const message = Buffer.from(`${'x'.repeat(78)}\r\n`.repeat(5000))
    await expect(send({ message })).rejects.toMatchObject({ stage: 'mail', reply: { code: 552 } })
    expect(seen).toEqual([])
  })

  it('takes more connections at once than Postfix opens, which would otherwise defer all its replies', async () => {
    const { port, send } = await inboxWith(async () => 'recorded')
    // It delivers 20 messages at a time, while as many connections may still be closing.
    const open = Array.from({ length: 40 }, () => connect(port, '127.0.0.1'))
    const greetings = await Promise.all(open.map(async (socket) => String(await once(socket, 'data'))))
    expect(greetings.filter((greeting) => !greeting.startsWith('220'))).toEqual([])
    await send()
    for (const socket of open) socket.destroy()
  })

  it('limits the connections per address', async () => {
    const { inbox, port, send } = await inboxWith(async () => 'recorded', { connectionsPerAddressMax: 1 })
    const first = connect(port, '127.0.0.1')
    await once(first, 'data')
    await expect(send()).rejects.toMatchObject({
      stage: 'banner',
      category: 'temporary',
      reply: { code: 421 },
    })
    await send({ localAddress: '127.0.0.2' })
    expect(inbox.counters()).toMatchObject({ refused_connections: 1 })
    first.end('QUIT\r\n')
    await once(first, 'close')
    await new Promise((resolve) => setImmediate(resolve))
    await send()
  })

  it('fails to start with an explanation if the port is in use', async () => {
    const { port } = await inboxWith(async () => 'recorded')
    const second = createSmtpInbox({
      host: '127.0.0.1',
      port,
      returnAddress,
      onMail: async () => 'recorded',
      runtime: systemRuntime,
      logger: silentLogger,
    })
    await expect(second.start()).rejects.toMatchObject({ code: 'EADDRINUSE' })
    expect(second.state().ok).toBe(false)
  })

  it('frees its port when it stops', async () => {
    const { inbox, port } = await inboxWith(async () => 'recorded')
    await inbox.stop()
    expect(inbox.state()).toMatchObject({ ok: false, detail: 'stopped' })
    await inboxWith(async () => 'recorded', { port })
  })

  it('offers STARTTLS with the certificate in its files', async () => {
    const directory = temporaryDirectory()
    onTestFinished(directory.remove)
    const { cert, key } = selfSigned('rt.probe.example', systemRuntime)
    const both = join(directory.path, 'rt.pem')
    writeFileSync(both, cert + key)
    const { send } = await inboxWith(async () => 'recorded', {
      tls: certificateIn({ certificate: both, key: both }),
    })
    expect((await send()).tls).toMatchObject({ certificate: { subject: 'rt.probe.example' } })
  })

  it('accepts mail from a server that requires TLS, using a self-signed certificate', async () => {
    const tls = selfSigned('eu.probe.example', systemRuntime)
    const { inbox, send } = await inboxWith(async () => 'recorded', { tls })
    const tlsContext = createSecureContext({ ca: tls.cert })
    expect(await send({ tls: 'required', tlsContext })).toMatchObject({
      tls: { certificate: { subject: 'eu.probe.example' }, authorized: true },
    })
    expect(inbox.counters()).toMatchObject({ recorded: 1, failed_tls: 0 })
  })

  describe('after a server has failed at TLS', () => {
    const afterFailure = async () => {
      const { inbox, port, send } = await inboxWith(async () => 'recorded', {
        tls: selfSigned('eu.probe.example', systemRuntime),
      })
      await dialogue(port, ['EHLO mx.customer.example', 'STARTTLS', 'this is no TLS'])
      await expect.poll(() => inbox.counters().failed_tls).toBe(1)
      return { inbox, send }
    }

    it('offers no TLS to that server, but still does to others', async () => {
      const { inbox, send } = await afterFailure()
      expect((await send()).tls).toBeUndefined()
      expect((await send()).tls).toBeUndefined()
      expect((await send({ localAddress: '127.0.0.2' })).tls).toBeDefined()
      expect(inbox.counters()).toMatchObject({ recorded: 3 })
    })

    it('offers TLS again once that server has disconnected without a message because it requires TLS', async () => {
      const { send } = await afterFailure()
      await expect(send({ tls: 'required' })).rejects.toMatchObject({ stage: 'starttls' })
      await expect.poll(async () => (await send()).tls).toBeDefined()
    })
  })

  it('reloads its certificate daily, and keeps the previous one if that fails', async () => {
    const days: (() => void)[] = []
    const setTimer = (_: number, callback: () => void) => {
      days.push(callback)
      return () => {}
    }
    const tls = vi
      .fn<() => Certificate>()
      .mockImplementationOnce(() => selfSigned('old.example', systemRuntime))
      .mockImplementationOnce(() => selfSigned('new.example', systemRuntime))
      .mockImplementationOnce(() => ({
        ...selfSigned('wrong.example', systemRuntime),
        key: selfSigned('wrong.example', systemRuntime).key,
      }))
    const { logger, logged } = recordingLogger()
    const runtime = { ...systemRuntime, setTimer }
    const { send } = await inboxWith(async () => 'recorded', { tls, runtime, logger })
    const subject = async () => (await send()).tls?.certificate?.subject
    expect(await subject()).toBe('old.example')
    days.shift()?.()
    expect(await subject()).toBe('new.example')
    days.shift()?.()
    await logged('inbox certificate cannot be read')
    expect(await subject()).toBe('new.example')
  })

  it('cannot start with a key that does not match the certificate', async () => {
    const one = selfSigned('a.example', systemRuntime)
    const other = selfSigned('a.example', systemRuntime)
    await expect(
      inboxWith(async () => 'recorded', { tls: { cert: one.cert, key: other.key } }),
    ).rejects.toThrow(/key/)
  })
})
