/** The doctor of the probe's archive. */
import { printFindings } from '../../common/doctor/examine.ts'
import { systemRuntime } from '../../common/runtime.ts'
import { readProbeConfig } from '../../probe/config.ts'
import { examineProbe } from '../../probe/doctor/doctor.ts'
import { version } from '../../probe/version.ts'

/** Prints the findings, and returns whether none is a fault. */
export async function examine(addresses: string[]): Promise<boolean> {
  const findings = await examineProbe(readProbeConfig(process.env), systemRuntime, addresses)
  return printFindings(findings, (text) => process.stdout.write(text)) === 0
}

/** A fault does not fail the installation: the probe is connected, and its page shows what is left. */
export async function printVerdict(): Promise<void> {
  console.log()
  const verdict = (await examine([])) ? 'and the doctor found no fault' : 'but the doctor found a fault'
  console.log(`\nThe probe ${version} is connected, ${verdict}. Continue on its page in the dashboard.`)
}
