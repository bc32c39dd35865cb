/** Runs a measurement in a lab of its own. `--keep` leaves its logs behind. */
import { existsSync } from 'node:fs'
import { errorMessage } from '../../../common/errors.ts'
import { install, type Wanted } from '../../installations/system/lab/install.ts'
import { Lab, removeLeftovers, removeRun } from '../../installations/system/lab/lab.ts'

/** The rows, or the reason why they cannot be measured on this machine. */
export async function inLab<T>(
  packages: readonly Wanted[],
  measure: (lab: Lab) => Promise<T>,
): Promise<T | string> {
  if (process.getuid?.() !== 0)
    return 'it makes network namespaces and installs Debian packages: run it as root'
  if (!existsSync('/usr/bin/apt-get')) return 'it needs Debian packages'
  try {
    install(packages)
  } catch (error) {
    return errorMessage(error)
  }
  removeLeftovers()
  const runId = String(process.pid)
  removeRun(runId)
  try {
    const lab = new Lab(runId)
    await lab.start()
    return await measure(lab)
  } finally {
    removeRun(runId, process.argv.includes('--keep'))
  }
}
