/**
 * The commands of the probe's archive, besides `probe` itself. Those that the help does not list are the
 * steps of probe/install/main.sh.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { findingLines } from '../../common/doctor/finding.ts'
import { describeFailure, isBug, plainMessage } from '../../common/host/failure.ts'
import { askLocalStatus } from '../../probe/local-status.ts'
import { version } from '../../probe/version.ts'
import { examineSettingsFile, settingsFor } from '../services/settings.ts'
import { awaitLink } from './await-link.ts'
import { forgetSaved, restoreData, saveData } from './saved-data.ts'
import { runStep } from './system.ts'

const help = `This host has only the probe of Mailscout ${version}.

  mailscout doctor [probe [ADDRESS …]]  checks the probe and suggests fixes
  mailscout health                      exits with 0 if the probe is ready
  mailscout probe                       runs the probe, as its service does
  mailscout uninstall [--keep-data]     removes the service

To upgrade, copy the command from the probe's page in the dashboard.`

const release = join(import.meta.dirname, '..')
const dataDir = process.env.DATA_DIR ?? '/var/lib/mailscout/probe'
/** A container can write only to its volume. */
const savedInVolume = join(dataDir, 'before-upgrade')

/** A command fails by throwing, or by returning false if it has said why. */
const commands: Record<string, (...args: string[]) => unknown> = {
  '--help': () => console.log(help),
  '--version': () => console.log(version),
  doctor(part = 'probe', ...addresses) {
    if (part !== 'probe') return usageError()
    const words = ['doctor', part, ...addresses]
    const { environment, service } = settingsFor({ words, folders: ['probe'], units: ['mailscout-probe'] })
    for (const finding of service?.files.flatMap(examineSettingsFile) ?? [])
      process.stdout.write(findingLines(finding))
    // In a new process, because Node reads the settings for certificates as it starts.
    return runStep(release, ['examine', ...addresses], environment)
  },
  health: () =>
    askLocalStatus(dataDir, AbortSignal.timeout(4000)).catch((error: unknown) => {
      console.error(plainMessage(error))
      return false
    }),
  examine: async (...addresses) => (await import('./examine.ts')).examine(addresses),
  verdict: async () => (await import('./examine.ts')).printVerdict(),
  prepare: async (probeId) => (await import('./prepare.ts')).prepare(probeId || undefined),
  async install(link = '', probeId) {
    const { install } = await import('./install.ts')
    return install({ staged: release, link, probeId: probeId || undefined, given: readFileSync(0, 'utf8') })
  },
  switch: async () => (await import('./switch.ts')).carryOutSwitch(),
  'await-link': (since = '') => awaitLink(dataDir, Date.parse(since)),
  'save-data': () => saveData(dataDir, savedInVolume),
  'restore-data': () => restoreData(dataDir, savedInVolume),
  'forget-saved-data': () => forgetSaved(savedInVolume),
}

function usageError(): never {
  console.error(help)
  process.exit(64)
}

// An installation goes on when its terminal is gone.
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {})

const [name = '--help', ...args] = process.argv.slice(2)
if (!Object.hasOwn(commands, name)) usageError()
try {
  process.exit((await commands[name]?.(...args)) === false ? 1 : 0)
} catch (error) {
  console.error(`mailscout: ${isBug(error) ? describeFailure(error) : plainMessage(error)}`)
  process.exit(1)
}
