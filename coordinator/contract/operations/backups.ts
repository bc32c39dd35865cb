import { Type } from 'typebox'
import { beforeUpgradePattern, rotatedPattern } from '../../core/operations/daily-backups.ts'
import { nameSchemas } from '../names.ts'
import { at, field, Id, Int, oneOf, orNull, ProbeId, Text, Time, Truth } from '../schemas.ts'

const expects = 'the name of a backup'
const RotatedName = Type.String({ pattern: rotatedPattern, expects })
const UpgradeName = Type.String({ pattern: beforeUpgradePattern, expects })
const nameText = 'The name of the file'
const sampleName = 'mailscout-2026-11-23.backup'

export const ByBackupName = Type.Object({
  name: field(Type.Union([RotatedName, UpgradeName], { expects }), nameText, sampleName),
})

const ofFile = {
  is_own: field(Truth, 'False if another installation made it. Mailscout never deletes such a file', true),
  made_at: field(Time, 'When it was begun', at('00:14:02.000')),
  bytes: field(Int, 'The size of the file', 4_812_330),
  is_encrypted: field(Truth, 'Only an encrypted file can be downloaded', true),
}

const BackupFile = Type.Object({
  name: field(RotatedName, nameText, sampleName),
  kind: field(oneOf('daily', 'extra'), 'An extra one was requested, or followed a change', 'daily'),
  ...ofFile,
})

const UpgradeBackupFile = Type.Object({
  name: field(UpgradeName, nameText, 'before-upgrade-0132-2026-11-23T001402Z.backup'),
  ...ofFile,
})

export const Backups = Type.Object({
  folder: field(
    orNull(Text),
    'Where they are kept; null if backups are switched off',
    '/var/lib/mailscout/coordinator/backups',
  ),
  host: field(orNull(Text), 'The host that has the folder; null unless several coordinators run', 'scout-1'),
  is_on_data_disk: field(Truth, 'Whether the folder is on the same file system as DATA_DIR', true),
  has_passphrase: field(Truth, 'Whether new backups are encrypted', true),
  is_running: field(Truth, 'Whether a backup is being made', false),
  problem: field(
    orNull(Text),
    'Why the latest attempt failed',
    'it does not fit its disk, where 500 MB must stay free',
  ),
  files: field(Type.Array(BackupFile), 'The daily and extra backups, newest first'),
  upgrade_files: field(Type.Array(UpgradeBackupFile), 'Those made before an upgrade, newest first'),
})

const RefusedProbe = Type.Object({
  id: ProbeId,
  name: field(orNull(Text), 'Null if the backup does not have this probe', 'eu-1'),
  address: field(orNull(Text), 'Where the attempt came from', '203.0.113.7'),
  refused_at: field(Time, 'When it was refused', at('15:14:10.000')),
})

const Restore = Type.Object({
  id: field(Id, 'The restore'),
  backup_at: field(Time, 'When the backup was made', at('00:14:02.000')),
  restored_at: field(Time, 'When it was restored', at('15:13:48.655')),
  was_running: field(
    Truth,
    'Whether a coordinator was running during the backup. If not, nothing was undone unless one ran later',
    true,
  ),
  undone: field(Type.Array(Text), 'The kinds of change that a restore undoes, and what to do about each', [
    'Deleted customers, contacts and monitors are back, and are tested and alerted. Delete them again.',
  ]),
  refused_probes: field(
    Type.Array(RefusedProbe),
    'Probes that have since tried to connect, and are unknown or have another key. Anybody can make ' +
      'such an attempt',
  ),
})

export const Restores = Type.Object({ data: field(Type.Array(Restore), 'Newest first') })

nameSchemas({ BackupFile, Backups, RefusedProbe, Restore, Restores, UpgradeBackupFile })
