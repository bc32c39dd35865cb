import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { editedLines, installedUnit } from '../../../bin/probe/unit.ts'

const shipped = readFileSync(
  new URL('../../../deploy/systemd/mailscout-probe.service', import.meta.url),
  'utf8',
)
const installed = installedUnit(shipped, '/opt/bin/mailscout')

test('the installed unit starts the release, also without the link that a purge deletes', () => {
  expect(installed).toContain('\nExecStart=/opt/bin/mailscout probe\n')
  expect(installed).toMatch(/^WantedBy=.* default\.target$/m)
})

test("only an administrator's settings count as edits", () => {
  const edited = `# Environment=A=1\n Environment = A=2\nUser=scout\nEnvironment=FORMER=1\n${installed}`
  expect(editedLines(edited, [shipped, 'Environment=FORMER=1'])).toEqual([2, 3])
})
