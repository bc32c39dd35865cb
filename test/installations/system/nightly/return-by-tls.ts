/** A mail system that sends only over TLS. The case runs alone, because it affects every monitor there. */
import { before, describe, test } from 'node:test'
import { useLab, useMailscout } from '../lab/current.ts'
import type { Mailscout } from '../lab/mailscout.ts'
import { mustRunInside } from '../lab/processes.ts'

const { host } = useLab().customer

/** Changes the setting as an administrator would. */
async function sendByTls(level: 'encrypt' | 'may'): Promise<void> {
  await mustRunInside(host, ['postconf', `smtp_tls_security_level=${level}`])
  await mustRunInside(host, ['postfix', 'reload'])
}

describe('replies from a mail system that sends only over TLS', () => {
  let mailscout: Mailscout
  before(async () => {
    mailscout = await useMailscout()
  })

  test('each region receives its replies, using a self-signed certificate if it has its own inbox', async (t) => {
    t.after(() => sendByTls('may'))
    await sendByTls('encrypt')
    const watched = await mailscout.watch('encrypting')
    t.after(() => mailscout.unwatch(watched))
    await watched.awaitUp()
  })
})
