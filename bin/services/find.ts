/** Finds the Mailscout services on this host, and the settings that systemd gives each. */
import { spawnSync } from 'node:child_process'
import { accessSync, constants, existsSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { resolve } from 'node:path'
import { isSystemError } from '../../common/host/failure.ts'
import { type EnvironmentFile, parseEnvironmentFile } from './environment-file.ts'

/** As in deploy/systemd, for a host where systemd does not run. */
export const shipped = {
  mailscout: { file: '/etc/mailscout/serve.env', dataDir: '/var/lib/mailscout/coordinator' },
  'mailscout-coordinator': {
    file: '/etc/mailscout/coordinator.env',
    dataDir: '/var/lib/mailscout/coordinator',
  },
  'mailscout-probe': { file: '/etc/mailscout/probe.env', dataDir: '/var/lib/mailscout/probe' },
}

export type Unit = keyof typeof shipped

export type SettingsFile = EnvironmentFile & { path: string; isReadable: boolean; isPublic: boolean }

export type Service = {
  unit: Unit
  isActive: boolean
  isEnabled: boolean
  /** Its environment files, without missing and empty ones. */
  files: SettingsFile[]
  settings: Record<string, string> & { DATA_DIR: string }
  /** The data folder as this user finds it. */
  data: { realPath: string; exists: boolean; isWritable: boolean }
}

export function findService(unit: Unit): Service {
  const shown = askSystemd(unit)
  const paths = shown?.EnvironmentFiles?.map((line) => line.replace(/ \(ignore_errors=\w+\)$/, ''))
  const files = (paths ?? [shipped[unit].file]).flatMap(readSettingsFile)
  const settings: Service['settings'] = Object.assign(
    { DATA_DIR: shipped[unit].dataDir },
    parseShownEnvironment(shown?.Environment?.[0] ?? ''),
    ...files.map((file) => file.settings),
  )
  // A service starts in the root folder.
  settings.DATA_DIR = resolve('/', settings.DATA_DIR.trim() || 'data')
  return {
    unit,
    isActive: ['active', 'activating'].includes(shown?.ActiveState?.[0] ?? ''),
    isEnabled: shown?.UnitFileState?.[0] === 'enabled',
    files,
    settings,
    data: {
      realPath: realPathOf(settings.DATA_DIR),
      exists: existsSync(settings.DATA_DIR),
      isWritable: canAccess(settings.DATA_DIR, constants.W_OK),
    },
  }
}

export const realPathOf = (path: string): string => (existsSync(path) ? realpathSync(path) : resolve(path))

/** The unit's properties, with its drop-ins. Undefined if there is no such unit, or no systemd. */
function askSystemd(unit: Unit): Record<string, string[] | undefined> | undefined {
  if (!existsSync('/run/systemd/system')) return undefined
  const properties = '--property=LoadState,ActiveState,UnitFileState,Environment,EnvironmentFiles'
  const { stdout } = spawnSync('systemctl', ['show', properties, `${unit}.service`], { encoding: 'utf8' })
  const shown: Record<string, string[] | undefined> = {}
  for (const [, name = '', value = ''] of (stdout ?? '').matchAll(/^(\w+)=(.*)$/gm))
    shown[name] = [...(shown[name] ?? []), value]
  return shown.LoadState?.[0] === 'loaded' ? shown : undefined
}

/** systemctl separates the variables by spaces, and quotes those with special characters. */
function parseShownEnvironment(text: string): Record<string, string> {
  const escapes: Record<string, string> = { n: '\n', r: '\r', t: '\t' }
  const settings: Record<string, string> = {}
  for (const [word, inQuotes] of text.matchAll(/"((?:\\.|[^"\\])*)"|\S+/g)) {
    const assignment = inQuotes?.replace(/\\(.)/g, (_, escaped) => escapes[escaped] ?? escaped) ?? word
    const equals = assignment.indexOf('=')
    settings[assignment.slice(0, equals)] = assignment.slice(equals + 1)
  }
  return settings
}

function readSettingsFile(path: string): SettingsFile[] {
  try {
    const { size, mode } = statSync(path)
    if (size === 0) return []
    const isPublic = (mode & constants.S_IROTH) !== 0
    return [{ ...parseEnvironmentFile(readFileSync(path, 'utf8')), path, isReadable: true, isPublic }]
  } catch (error) {
    if (!isSystemError(error, 'EACCES')) return []
    return [{ settings: {}, ignored: [], path, isReadable: false, isPublic: false }]
  }
}

function canAccess(path: string, mode: number): boolean {
  try {
    accessSync(path, mode)
    return true
  } catch {
    return false
  }
}
