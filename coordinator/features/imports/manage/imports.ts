/** Uploading, starting and discarding an import. `worker.ts` does the rest. */

import { uuidv7 } from '../../../../common/runtime.ts'
import type { Preset } from '../../../contract/monitors/monitor-settings.ts'
import { type Actor, audit, type ById, type Tx } from '../../../manage/actor.ts'
import { fieldError, found } from '../../../manage/errors.ts'
import { findServiceLevelByName } from '../../../store/access/service-levels.ts'
import type { Sql } from '../../../store/db/connection.ts'
import {
  deleteImport,
  findImport,
  type ImportRow,
  insertImport,
  markStarted,
  readImportRows,
} from '../store/imports.ts'

export type Upload = {
  service_level: string
  preset: Preset | null
  ignored_columns: string[]
  ignored_sheets: string[]
  rows: ImportRow[]
}

export async function createImport(tx: Tx, actor: Actor, { rows, ...upload }: Upload) {
  const level = await findServiceLevelByName(tx.sql, upload.service_level)
  if (level === undefined)
    throw fieldError('service_level', 'is not the name of a service level: GET /v1/service-levels lists them')
  const id = uuidv7(tx.runtime)
  await insertImport(tx.sql, { ...upload, id, service_level: level.name, actor: importer(actor) }, rows)
  await audit(tx, actor, 'import.create', { id }, { rows: rows.length, service_level: level.name })
  return await readImport(tx.sql, id)
}

export async function startImport(tx: Tx, actor: Actor, { id }: ById) {
  if (await markStarted(tx.sql, id, importer(actor))) await audit(tx, actor, 'import.start', { id })
  return await readImport(tx.sql, id)
}

/** The objects that the import has created are kept. */
export async function removeImport(tx: Tx, actor: Actor, { id }: ById): Promise<void> {
  found(await findImport(tx.sql, id), 'import')
  await deleteImport(tx.sql, id)
  await audit(tx, actor, 'import.delete', { id })
}

export const readImport = async (sql: Sql, id: string) => ({
  ...found(await findImport(sql, id), 'import'),
  rows: await readImportRows(sql, id),
})

const importer = ({ key_id, scope, name }: Actor) => ({ key_id, scope, name, customer_id: null })
