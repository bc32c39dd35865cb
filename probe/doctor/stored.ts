/** What the command reads from the probe's store, which a running probe may be using. */

import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { decodeJwt } from 'jose'
import type { Manifest } from '../../common/wire/documents.ts'
import { readStoredSetting } from '../mail/stored-setting.ts'
import { port25Of, readPort25 } from '../port-25.ts'

export const storedManifest = (dataDir: string): Manifest | undefined =>
  fromStore(dataDir, (database) => {
    const jws = database.prepare('SELECT jws FROM order_manifest').get()?.jws
    return decodeJwt<{ body: Manifest }>(String(jws)).body
  })

export const storedPort25 = (dataDir: string, nowMs: number) =>
  fromStore(dataDir, (database) => port25Of(readPort25(database), nowMs)) ?? 'unknown'

export const storedMailSetting = (dataDir: string) => fromStore(dataDir, readStoredSetting)

/** Undefined if the probe has not stored it yet. */
function fromStore<T>(dataDir: string, read: (database: DatabaseSync) => T): T | undefined {
  try {
    using database = new DatabaseSync(join(dataDir, 'probe.sqlite'), { readOnly: true })
    return read(database)
  } catch {
    return undefined
  }
}
