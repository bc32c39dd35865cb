/** An outside mail account: Dovecot, and a submission server that delivers to its mailboxes. */
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { chownSync, existsSync, renameSync, statSync, writeFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { SMTPServer } from 'smtp-server'
import type { TestCertificate } from './certificate.ts'
import { createDovecot, withTokensAndJunk } from './dovecot.ts'

/** A mailbox exists once its user has logged in by IMAP. */
export async function mailProvider(
  certificate: TestCertificate,
  tokens?: { checkUrl: string; folder: string },
) {
  const dovecot = await createDovecot(
    certificate,
    tokens && withTokensAndJunk(tokens.checkUrl, tokens.folder),
  )
  await dovecot.start()
  const submission = new SMTPServer({
    ...certificate,
    disableReverseLookup: true,
    closeTimeout: 1,
    authMethods: tokens ? ['XOAUTH2'] : ['PLAIN', 'LOGIN'],
    async onAuth({ username, password, accessToken }, _session, done) {
      const isGood = tokens ? (await fetch(tokens.checkUrl + accessToken)).ok : password === dovecot.password
      done(isGood ? null : new Error('Wrong password'), { user: username })
    },
    async onData(stream, { envelope }, done) {
      const maildir = join(dovecot.mailDirectory, envelope.rcptTo[0]?.address ?? '')
      const message = await buffer(stream)
      if (!existsSync(join(maildir, 'new')))
        return done(Object.assign(new Error('No such mailbox'), { responseCode: 550 }))
      const name = randomUUID()
      const { uid, gid } = statSync(maildir)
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
