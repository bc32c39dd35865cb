/** The settings that a command runs with: the caller's, over those of the service whose data it works on. */
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import type { Environment } from '../../common/config.ts'
import { type Finding, remark } from '../../common/doctor/finding.ts'
import { MailscoutError } from '../../common/errors.ts'
import { wasHandedOver } from '../../common/host/handed-over.ts'
import { shellWord } from '../../common/host/shell.ts'
import { homeFolder } from '../../common/host/user.ts'
import { chooseSettings, mergeSettings } from './choose.ts'
import { findService, realPathOf, type Service, type SettingsFile, type Unit } from './find.ts'

export type Request = {
  /** The command and its arguments. */
  words: readonly string[]
  /** The names of the default data folders that it could be for. The first is used if all are empty. */
  folders: readonly string[]
  /** The services that it could be for. */
  units: readonly Unit[]
}

export type Settings = {
  environment: Environment
  /** The service whose settings apply. */
  service?: Service
  warning?: string
}

const isRoot = process.getuid?.() === 0

/** Undefined for a user without a home folder. */
export function defaultDataDir(folder: string): string | undefined {
  const home = homeFolder()
  const base = isRoot ? '/var/lib' : process.env.XDG_DATA_HOME || (home && join(home, '.local/share'))
  return base && join(base, 'mailscout', folder)
}

/** Throws FORBIDDEN with the command to run instead, or CONFIG_INVALID. */
export function settingsFor({ words, folders, units }: Request): Settings {
  const { DATA_DIR: given, ...others } = process.env
  const explicit: Environment = given ? process.env : others
  const defaults = folders.flatMap((folder) => defaultDataDir(folder) ?? [])
  const inUse = defaults.find((folder) => hasFiles(folder) && !wasHandedOver(folder))
  const caller = {
    isRoot,
    dataDir: given ? realPathOf(given) : undefined,
    hasOwnData: inUse !== undefined,
    needsNoData: words[0] === 'restore' || Boolean(others.DATABASE_URL || others.MAILSCOUT_COORDINATORS),
  }
  const choice = chooseSettings(caller, units.map(findService))
  if (choice.use === 'service')
    return { environment: mergeSettings(choice.service.settings, explicit), service: choice.service }

  const sudo = `sudo mailscout ${words.map(shellWord).join(' ')}`
  if (choice.use === 'sudo')
    throw new MailscoutError(
      'FORBIDDEN',
      `only root can read the settings and data of ${choice.service.unit}.service. Run:\n\n  ${sudo}`,
    )
  const dataDir = given || (inUse ?? defaults[0])
  if (dataDir === undefined && folders.length > 0)
    throw new MailscoutError('CONFIG_INVALID', 'this user has no home folder: set DATA_DIR.')
  const environment = dataDir === undefined ? explicit : { ...explicit, DATA_DIR: dataDir }
  if (choice.use === 'own') return { environment }
  const without = `this works on ${dataDir}, without the settings of ${choice.service.unit}.service`
  return { environment, warning: `${without}. To use them, run: ${sudo}` }
}

function hasFiles(folder: string): boolean {
  try {
    return readdirSync(folder).length > 0
  } catch {
    return false
  }
}

/** What the doctor says about an environment file. */
export function examineSettingsFile({ path, isPublic, ignored }: SettingsFile): Finding[] {
  const findings = [remark(`settings: from ${path}`)]
  if (isPublic)
    findings.push(remark('settings: every user can read them', `sudo chmod 600 ${shellWord(path)}`))
  for (const line of ignored)
    findings.push(remark(`settings: systemd ignores line ${line}`, 'Write NAME=VALUE, without "export".'))
  return findings
}
