/** Asks the optional reporter whether its last report was accepted. */
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { failed, remark } from '../../common/doctor/finding.ts'
import type { Section } from './doctor.ts'

const program = '/usr/local/bin/mailscout-reporter'
const title = 'Reporter'

export function reporterSections(uid: number | undefined): Section[] {
  if (!existsSync(program)) return []
  if (uid !== 0)
    return [{ title, findings: [remark('Only root can check it.', 'sudo mailscout-responder doctor')] }]
  const { stdout, stderr, error } = spawnSync(program, ['--status'], { encoding: 'utf8' })
  const why = error?.message ?? stderr.trim()
  const findings = why === '' ? [] : [failed(why, 'Run install.sh with --reporter again.')]
  return [{ title, findings, checked: stdout ?? '' }]
}
