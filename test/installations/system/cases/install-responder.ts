/**
 * install.sh on real mail servers, each in a copy of this machine. Whatever breaks there, no message bounces,
 * and all are answered after the repair.
 */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { firstInGate } from '../../../support/thorough.ts'
import { Box, genuineMail } from '../lab/box.ts'
import { useLab } from '../lab/current.ts'

/** The scenario, the guide that it follows, and the packages that it needs besides Postfix and Dovecot. */
const systems = [
  ['postfix', 'postfix'],
  ['exim', 'exim', 'exim4-daemon-light'],
  ['postfix-without-node', 'postfix'],
  ['postfix-virtual', 'postfix'],
  ['sendmail', 'sendmail', 'sendmail'],
  ['opensmtpd', 'opensmtpd', 'opensmtpd'],
  ['sieve', 'sieve', 'dovecot-sieve', 'dovecot-lmtpd'],
  ['procmail', 'procmail', 'procmail'],
  ['maildrop', 'maildrop', 'maildrop'],
] as const

const expected = `all is well: 1 sent, 1 back
the program was missing: 1 sent, 1 back
the command was missing: 1 sent, 1 back
while Node crashes: 1 letter
Node crashed: 2 sent, 2 back
Node hung: 1 sent, 1 back
the disk was full: 1 sent, 1 back
in the mailbox in use: 1 test mail, 1 letter
bounces: 0
uninstalled: 2 test mails in the mailbox
`

describe('the responder, installed with the commands from its guide', { concurrency: 3 }, () => {
  for (const [kind, system, ...packages] of firstInGate(3, systems))
    test(`on ${kind}`, async () => {
      const box = new Box(useLab(), kind)
      if (packages.length > 0) await box.download(packages)
      box.write({
        'install-scout': (await box.page(system, 'scout@acme.test')).install,
        'install-kept': (await box.page(system, 'kept@acme.test')).install,
        genuine: genuineMail('scout@acme.test'),
        'genuine-kept': genuineMail('kept@acme.test'),
        letter: 'From: rt@acme.test\nSubject: hello\n\nHello!\n',
      })
      assert.equal(await box.run('installed-responder.sh', { words: [kind, ...packages] }), expected)
    })
})
