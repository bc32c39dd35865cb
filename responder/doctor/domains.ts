/** Asks the program that install.sh leaves on a hosting server which addresses would get no reply. */
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { failed, remark } from '../../common/doctor/finding.ts'
import type { Section } from './doctor.ts'

const program = '/usr/local/lib/mailscout/domains'
const title = 'Hosted domains'
/** It lists every address that would get no reply. */
const outputBytesMax = 256 * 1024 * 1024

/** None where the installation has neither a local part nor a list of addresses. */
export function domainSections(uid: number | undefined): Section[] {
  if (!existsSync(program)) return []
  if (uid !== 0) {
    const found = "Only root can read the mail server's tables."
    return [{ title, findings: [remark(found, 'sudo mailscout-responder doctor')] }]
  }
  const { status, stdout, stderr, error } = spawnSync('/bin/sh', [program, 'report'], {
    encoding: 'utf8',
    maxBuffer: outputBytesMax,
  })
  const why = error?.message ?? stderr.trim()
  const findings =
    status !== 0 && why !== '' ? [failed(why, 'Until this is corrected, test messages may be deferred.')] : []
  return [{ title, findings, checked: stdout ?? '' }]
}
