/** The central setting in effect. It has no secret, and outlasts the manifest that brought it. */
import type { MailSetting } from '../../common/wire/probe-mail.ts'
import type { Store } from '../store.ts'

type Database = Store['database']

export function createSettingTable(database: Database): void {
  database.exec('CREATE TABLE IF NOT EXISTS mail_setting (one INTEGER PRIMARY KEY, setting TEXT NOT NULL)')
}

export function readStoredSetting(database: Database): MailSetting | undefined {
  const row = database.prepare('SELECT setting FROM mail_setting').get()
  return row && JSON.parse(String(row.setting))
}

export function storeSetting(store: Store, setting: MailSetting): void {
  const replace = store.database.prepare('INSERT OR REPLACE INTO mail_setting VALUES (1, ?)')
  store.transaction(() => replace.run(JSON.stringify(setting)))
}
