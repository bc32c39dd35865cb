/** Runs the commands of docs/providers/billing.md, and with them its example program, against the demo. */
import { execFile } from 'node:child_process'
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { freePort } from '../../../../demo/free-port.ts'
import { startDemo } from '../../../support/coordinator/demo.ts'
import { openFolder } from '../../../support/damage.ts'

const root = join(import.meta.dirname, '../../../..')
const example = 'docs/examples/onboard.ts'
const read = (path: string) => readFileSync(join(root, path), 'utf8')

test('the guide ends with a green round trip and a verified webhook', async () => {
  const DATA_DIR = openFolder()
  onTestFinished(() => rmSync(DATA_DIR, { recursive: true }))
  onTestFinished(() => rmSync(join(root, 'docs/examples/mailscout.d.ts'), { force: true }))
  const { port } = await startDemo(DATA_DIR, onTestFinished)
  const [, commands] = /```sh\n(.*?)```/s.exec(read('docs/providers/billing.md')) ?? []
  const typeCheck = `npx tsc --ignoreConfig --noEmit --strict --skipLibCheck --types node --module nodenext ${example}`
  const settings = { DATA_DIR, PORT: port, WEBHOOK_PORT: `${await freePort()}`, npm_config_offline: 'true' }
  const { stdout } = await promisify(execFile)('bash', ['-ec', `${commands}${typeCheck}`], {
    cwd: root,
    env: { ...process.env, ...settings },
  })
  expect(stdout).toMatch(/Created the customer\.\n.*\n.*install\.sh.*\nThe round trip is up\.\n/)
  expect(stdout).toContain('Verified webhook: test for C-1042')
  expect(read(example).split('\n').length).toBeLessThan(100)
})
