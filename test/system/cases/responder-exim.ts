/** install.sh reports success only if a real Exim would deliver the test address to the pipe. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { root } from '../../support/responder/mails.ts'
import { Box } from '../lab/box.ts'
import { useLab } from '../lab/current.ts'

test('the installation fails where Exim does not route the address to the responder', async () => {
  const box = new Box(useLab(), 'exim-routes')
  box.download(['exim4-daemon-light'])
  await box.page('exim', 'scout@acme.test')
  box.write({ key: root.x })
  assert.equal(
    await box.run('exim-routes.sh', {}),
    `as Debian ships it: status 0, a pipe
a virtual mailbox comes first: status 1, a pipe
pipes are forbidden: status 1, no pipe
pipes have no transport: status 1, no pipe
`,
  )
})
