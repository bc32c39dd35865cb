import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { expect, test } from 'vitest'
import { readReturnedMail } from '../../../common/mail/inbound-mail.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { submitMail } from '../../../common/smtp/submit.ts'
import { type HostPort, parseResponderConfig } from '../../../responder/config.ts'
import { createDiskMemory } from '../../../responder/memory.ts'
import { type SinkParts, startSink } from '../../../responder/sink/sink.ts'
import { createSubmit } from '../../../responder/submit.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import {
  makeKeys,
  makeTestMail,
  makeToken,
  probe,
  returnAddress,
  root,
  target,
} from '../../support/responder/mails.ts'
import { acceptingScript, type Step, scriptServer } from '../../support/servers/smtp-script-server.ts'

type Entry = Record<string, unknown>

async function startTestSink(returnPort: number, changes: Partial<SinkParts<HostPort>> = {}) {
  const submit = { routes: { 'probe.example': `127.0.0.1:${returnPort}` } }
  const config = parseResponderConfig(
    JSON.stringify({ root_keys: [root.x], return_domains: ['probe.example'], submit }),
  )
  const journal: Entry[] = []
  const sink = await startSink({
    listen: { host: '127.0.0.1', port: 0 },
    config,
    memory: createDiskMemory(undefined),
    submit: createSubmit(config, systemRuntime),
    journal: (entry) => void journal.push(entry),
    runtime: systemRuntime,
    ...changes,
  })
  return { sink, journal, port: sink.address.port, [Symbol.asyncDispose]: () => sink.close() }
}

const send = (port: number, mail: string) =>
  submitMail({
    host: '127.0.0.1',
    port,
    tls: 'opportunistic',
    heloName: 'eu.probe.example',
    envelope: { from: returnAddress, to: target },
    message: Buffer.from(mail, 'latin1'),
    deadlineMs: 10_000,
    runtime: systemRuntime,
  })

async function dial(port: number): Promise<{ socket: Socket; closed: Promise<string> }> {
  const socket = connect(port, '127.0.0.1')
  let heard = ''
  socket.on('data', (bytes) => {
    heard += bytes.toString()
  })
  const closed = once(socket, 'close').then(() => heard)
  await once(socket, 'data')
  return { socket, closed }
}

/** Extracts the raw message from the lines that a script server has received. */
const mailIn = (received: readonly string[]) =>
  received.find((line) => line.includes('X-Mailscout-Stamp')) ?? ''

test('a genuine message is answered before it is acknowledged, from the null sender and quoting the sink’s Received header', async () => {
  await using returnServer = await scriptServer(acceptingScript())
  await using running = await startTestSink(returnServer.port)
  const delivered = await send(running.port, makeTestMail())
  expect(delivered.reply.code).toBe(250)
  expect(returnServer.received.join('\n')).toMatch(/MAIL FROM:<>/)
  expect(returnServer.received.join('\n')).toMatch(/RCPT TO:<rt@eu\.probe\.example>/)
  const inbound = readReturnedMail(mailIn(returnServer.received), { rootKeysX: [root.x], probeX: probe.x })
  expect(inbound).toMatchObject({ kind: 'returned', responderVersion: 'source' })
  expect(mailIn(returnServer.received)).toMatch(/^> Received: from eu\.probe\.example [^;]* with ESMTP;/m)
  expect(running.journal).toMatchObject([{ msg: 'answered', repeated: false }])
})

test('a return server that failed at TLS gets the next reply without a TLS attempt', async () => {
  const ehlo = { expect: /^EHLO/, say: '250-eu.probe.example\r\n250 STARTTLS' }
  const broken: Step[] = [{ say: '220 probe' }, ehlo, { expect: /^STARTTLS/, close: 'end' }]
  await using returnServer = await scriptServer(broken, acceptingScript({ ehlo }))
  await using running = await startTestSink(returnServer.port)
  for (const connections of [2, 3]) {
    await send(running.port, makeTestMail())
    expect(returnServer.connections()).toBe(connections)
  }
  expect(running.journal).toMatchObject([{ msg: 'answered' }, { msg: 'answered' }])
})

test('a forged message is accepted but not answered', async () => {
  await using returnServer = await scriptServer(acceptingScript())
  await using running = await startTestSink(returnServer.port)
  const delivered = await send(running.port, makeTestMail(makeToken({ rootKey: makeKeys() })))
  expect(delivered.reply.code).toBe(250)
  expect(returnServer.connections()).toBe(0)
  expect(running.journal).toMatchObject([{ msg: 'ignored', reason: 'not_genuine', detail: 'ISSUER_UNKNOWN' }])
})

test('while the return server is down, the message stays with its sender', async () => {
  const gone = await scriptServer(acceptingScript())
  await gone[Symbol.asyncDispose]()
  await using running = await startTestSink(gone.port)
  await expect(send(running.port, makeTestMail())).rejects.toMatchObject({
    reply: { code: 451 },
    category: 'temporary',
  })
  expect(running.journal).toMatchObject([{ msg: 'not sent' }])
})

test('on SIGTERM, a reply in progress is finished first, and an idle session is notified', async () => {
  const submitting = Promise.withResolvers<void>()
  const release = Promise.withResolvers<void>()
  const submit = async () => {
    submitting.resolve()
    await release.promise
  }
  const running = await startTestSink(1, { submit })
  const idle = await dial(running.port)
  const sending = send(running.port, makeTestMail())
  await submitting.promise
  const closing = running.sink.close()
  expect(await idle.closed).toMatch(/421 4\.3\.2 Closing/)
  release.resolve()
  expect((await sending).reply.code).toBe(250)
  await closing
})

test('an idle client is disconnected after a minute', async () => {
  const runtime = new FakeRuntime()
  await using running = await startTestSink(1, { runtime })
  const silent = await dial(running.port)
  runtime.advance(61_000)
  expect(await silent.closed).toMatch(/421 4\.3\.2 Closing/)
})

test('a client that does not close after QUIT is disconnected', async () => {
  const runtime = new FakeRuntime()
  await using running = await startTestSink(1, { runtime })
  const socket = connect({ port: running.port, host: '127.0.0.1', allowHalfOpen: true })
  socket.on('error', () => {})
  const ended = once(socket, 'end')
  socket.resume()
  socket.write('QUIT\r\n')
  await ended
  runtime.advance(3000)
  // Closing waits for every connection, and this clock fires no further timer.
  await running.sink.close()
  socket.destroy()
})

test('the 101st connection is rejected', async () => {
  await using running = await startTestSink(1)
  const clients = await Promise.all(Array.from({ length: 100 }, () => dial(running.port)))
  const one = await dial(running.port)
  expect(await one.closed).toMatch(/^421 4\.3\.2 \S+ Too many connections/)
  for (const { socket } of clients) socket.destroy()
})

test('over LMTP, each recipient gets a status, and the probe gets one reply', async () => {
  await using returnServer = await scriptServer(acceptingScript())
  await using running = await startTestSink(returnServer.port)
  const { socket, closed } = await dial(running.port)
  const mail = makeTestMail()
  const recipients = `RCPT TO:<${target}>\r\nRCPT TO:<other@customer.example>\r\n`
  socket.write(`LHLO mx\r\nMAIL FROM:<${returnAddress}>\r\n${recipients}DATA\r\n${mail}.\r\nQUIT\r\n`)
  expect((await closed).match(/^250 2\.0\.0 Ok/gm)).toHaveLength(2)
  expect(returnServer.connections()).toBe(1)
})

test('an address that is already in use is reported', async () => {
  await using running = await startTestSink(1)
  await expect(startTestSink(1, { listen: { host: '127.0.0.1', port: running.port } })).rejects.toThrow(
    /EADDRINUSE/,
  )
})
