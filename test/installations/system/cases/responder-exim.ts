/** install.sh asks a real Exim whether .forward would work, and uses a router where it would not. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { root } from '../../../support/responder/mails.ts'
import { Box, genuineMail } from '../lab/box.ts'
import { useLab } from '../lab/current.ts'

test('a single address is answered however Exim routes it', async () => {
  const box = new Box(useLab(), 'exim-routes')
  await box.download(['exim4-daemon-light'])
  await box.page('exim', 'scout@acme.test')
  box.write({ key: root.x })
  for (const name of ['plain', 'virtual', 'forbidden', 'unset'])
    box.write({ [`genuine-${name}`]: genuineMail(`${name}@acme.test`) })
  assert.equal(
    await box.run('exim-routes.sh', {}),
    `as Debian ships it: status 0, 1 in .forward, 1 answered
a virtual mailbox comes first: status 0, 0 in .forward, 1 answered
pipes are forbidden: status 0, 0 in .forward, 1 answered
pipes have no transport: status 0, 0 in .forward, 1 answered
`,
  )
})
