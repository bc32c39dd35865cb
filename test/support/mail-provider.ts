/** An outside mail account: Dovecot, and a submission server that delivers to its mailboxes. */
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { chownSync, existsSync, renameSync, statSync, writeFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { SMTPServer } from 'smtp-server'
import type { TestCertificate } from './certificate.ts'
import { createDovecot } from './dovecot.ts'

/** A mailbox exists once its user has logged in by IMAP. */
export async function mailProvider(certificate: TestCertificate) {
  const dovecot = await createDovecot(certificate)
  await dovecot.start()
  const submission = new SMTPServer({
    ...certificate,
    disableReverseLookup: true,
    closeTimeout: 1,
    onAuth: ({ username, password }, _session, done) =>
      password === dovecot.password ? done(null, { user: username }) : done(new Error('Wrong password')),
    async onData(stream, { envelope }, done) {
      const maildir = join(dovecot.mailDirectory, envelope.rcptTo[0]?.address ?? '')
      const message = await buffer(stream)
      if (!existsSync(join(maildir, 'new'))) return done(new Error('No such mailbox'))
      const [name, { uid, gid }] = [randomUUID(), statSync(maildir)]
      writeFileSync(join(maildir, 'tmp', name), message)
      chownSync(join(maildir, 'tmp', name), uid, gid)
      renameSync(join(maildir, 'tmp', name), join(maildir, 'new', name))
      done()
    },
  })
  submission.on('error', () => {})
  await once(submission.listen(0, '127.0.0.1'), 'listening')
  const { port } = submission.server.address() as AddressInfo
  return {
    dovecot,
    /** The account in the API's format. */
    account: (address: string) => ({
      address,
      password: dovecot.password,
      smtp: { host: '127.0.0.1', port },
      imap: { host: '127.0.0.1', port: dovecot.imapsPort },
    }),
    async close() {
      await new Promise<void>((resolve) => submission.close(resolve))
      await dovecot[Symbol.asyncDispose]()
    },
  }
}
