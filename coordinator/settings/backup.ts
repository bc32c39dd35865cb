import { readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { SettingsReader } from '../../common/config.ts'
import { decodeText } from '../../common/encoding.ts'

/** `folder` and `keep` are for the daily backups, which `keep: 0` switches off. */
export type BackupSettings = { passphrase: string | null; folder: string; keep: number }

export const passphraseLengthMin = 12

export function readBackupSettings(settings: SettingsReader, dataDir: string): BackupSettings {
  const name = 'MAILSCOUT_BACKUP_PASSPHRASE'
  const fileName = 'MAILSCOUT_BACKUP_PASSPHRASE_FILE'
  const given = settings.parsed<string | null>(name, null, readPassphrase, settings.verbatim(name))
  const filed = settings.parsed<string | null>(
    fileName,
    null,
    (path) => readPassphrase(decodeText(readFileSync(path))),
    settings.verbatim(fileName),
  )
  if (given !== null && filed !== null)
    settings.addError(fileName, `cannot be combined with ${name}: set only one`)
  return {
    passphrase: given ?? filed,
    folder: resolve(settings.verbatim('MAILSCOUT_BACKUP_DIR') ?? join(dataDir, 'backups')),
    keep: settings.integer('MAILSCOUT_BACKUP_KEEP', 7, { min: 0, max: 1000 }),
  }
}

/** Normalizes the passphrase, so that it works regardless of the editor or keyboard that produced it. */
function readPassphrase(text: string): string {
  const passphrase = text.trim().normalize('NFC')
  if (passphrase.length >= passphraseLengthMin) return passphrase
  throw new Error(`must be a passphrase of at least ${passphraseLengthMin} characters`)
}
