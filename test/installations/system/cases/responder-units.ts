/** The responder as a service under a real systemd, installed with the commands from its guide. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Box, genuineMail } from '../lab/box.ts'
import { useLab } from '../lab/current.ts'

const address = 'scout@acme.test'

async function story(system: 'sink' | 'mailbox'): Promise<string> {
  const box = new Box(useLab(), system)
  const page = await box.page(system, address)
  box.write({
    install: page.install,
    'smtp-line': page.after('transport_maps: '),
    check: page.after('can read the mailbox:\n'),
    start: page.after('Start the agent:\n'),
    genuine: genuineMail(address),
  })
  return await box.run('responder-units.sh', { words: [system], systemd: true })
}

test('the sink answers messages received by SMTP and LMTP', async () => {
  assert.equal(
    await story('sink'),
    'by SMTP: 1\nby LMTP: 2\nmailscout-responder keeps /var/lib/mailscout-responder/seen\n',
  )
})

test('a mailbox agent reads from Dovecot, and answers through Postfix', async () => {
  assert.equal(
    await story('mailbox'),
    'by the agent: 1\nleft in the mailbox: 0\nmailscout-agent keeps /var/lib/mailscout-responder/seen\n',
  )
})
