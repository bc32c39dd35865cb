/** A real SMTP listener that requires a login and forwards each message. It is closed with the test. */
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { SMTPServer, type SMTPServerOptions } from 'smtp-server'
import { onTestFinished } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import { sendMail } from '../../../common/smtp/client.ts'

type Options = Pick<
  SMTPServerOptions,
  'secure' | 'key' | 'cert' | 'maxVersion' | 'minVersion' | 'ciphers'
> & {
  password: string
  /** The loopback port of the next server; null: the message is lost. */
  portFor: (recipient: string) => number | null
  /** The SMTP reply that rejects this recipient, if any. */
  rejection?: (recipient: string) => string | undefined
  /** What is passed on in place of the message. */
  rewrite?: (message: string) => string
}

const errorOf = (reply: string) =>
  Object.assign(new Error(reply.slice(4)), { responseCode: Number(reply.slice(0, 3)) })

export async function submissionServer({
  password,
  portFor,
  rejection,
  rewrite = (text) => text,
  ...tls
}: Options) {
  const envelopes: { from: string; to: string }[] = []
  let logins = 0
  const server = new SMTPServer({
    ...tls,
    ...(tls.cert === undefined ? { allowInsecureAuth: true, disabledCommands: ['STARTTLS'] } : {}),
    authMethods: ['PLAIN', 'LOGIN', 'XOAUTH2'],
    disableReverseLookup: true,
    closeTimeout: 1,
    onAuth(given, _session, done) {
      logins += 1
      if ((given.accessToken ?? given.password) === password) done(null, { user: given.username })
      else done(errorOf(`535 5.7.8 ${given.password} is wrong`))
    },
    onRcptTo({ address }, _session, done) {
      const reply = rejection?.(address)
      done(reply === undefined ? null : errorOf(reply))
    },
    async onData(stream, { envelope: { mailFrom, rcptTo } }, done) {
      const envelope = { from: mailFrom ? mailFrom.address : '', to: rcptTo[0]?.address ?? '' }
      const message = Buffer.from(rewrite(String(await buffer(stream))))
      envelopes.push(envelope)
      done()
      const port = portFor(envelope.to)
      if (port === null) return
      const next = {
        address: '127.0.0.1',
        port,
        host: 'next',
        heloName: 'smtp.example',
        tls: 'never',
      } as const
      // A test that still waits for the message fails by itself.
      await sendMail({ ...next, envelope, message, deadlineMs: 5000, runtime: systemRuntime }).catch(() => {})
    },
  })
  server.on('error', () => {})
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const close = () => new Promise<void>((resolve) => server.close(resolve))
  onTestFinished(close)
  return { port: (server.server.address() as AddressInfo).port, envelopes, logins: () => logins, close }
}
