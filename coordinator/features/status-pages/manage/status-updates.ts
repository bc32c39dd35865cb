import type { Static } from 'typebox'
import { uuidv7 } from '../../../../common/runtime.ts'
import { type Actor, audit, type ById, readLocked, type Tx } from '../../../manage/actor.ts'
import { fieldError, found } from '../../../manage/errors.ts'
import { announce } from '../../../store/db/announce.ts'
import type { NewStatusUpdate, StatusUpdateChange } from '../contract/status-pages.ts'
import {
  deleteStatusUpdate,
  findStatusUpdate,
  insertStatusUpdate,
  monitorOfIncident,
  reviseStatusUpdate,
  type StatusUpdateRow,
} from '../store/updates.ts'
import { lockedStatusPage } from './status-pages.ts'

export async function postUpdate(
  tx: Tx,
  actor: Actor,
  input: Static<typeof NewStatusUpdate>,
): Promise<StatusUpdateRow> {
  const { customer_id, monitors } = await lockedStatusPage(tx.sql, actor, input.status_page_id)
  const { incident_id = null, title = null } = input
  if (incident_id === null && title === null)
    throw fieldError('title', 'is required, unless the update is about an incident')
  if (incident_id !== null) {
    if (title !== null) throw fieldError('title', 'is only for notices: leave out title or incident_id')
    const monitorId = await monitorOfIncident(tx.sql, customer_id, incident_id)
    if (!monitors.some(({ monitor_id }) => monitor_id === monitorId))
      throw fieldError('incident_id', 'is not an incident of a monitor on this page')
  }
  const id = uuidv7(tx.runtime)
  const update = await insertStatusUpdate(tx.sql, { ...input, customer_id, id, incident_id, title })
  await record(tx, actor, 'create', update, input)
  return update
}

export async function changeUpdate(
  tx: Tx,
  actor: Actor,
  { id, ...change }: ById & Static<typeof StatusUpdateChange>,
): Promise<StatusUpdateRow> {
  const update = { ...(await lockedUpdate(tx, actor, id)), ...change }
  await reviseStatusUpdate(tx.sql, update)
  await record(tx, actor, 'change', update, change)
  return update
}

export async function removeUpdate(tx: Tx, actor: Actor, { id }: ById): Promise<void> {
  const update = await lockedUpdate(tx, actor, id)
  await deleteStatusUpdate(tx.sql, update)
  await record(tx, actor, 'delete', update, {})
}

const lockedUpdate = ({ sql }: Tx, actor: Actor, id: string): Promise<StatusUpdateRow> =>
  readLocked(
    async () => found(await findStatusUpdate(sql, actor.customer_id, id), 'status update'),
    ({ status_page_id }) => lockedStatusPage(sql, actor, status_page_id),
  )

async function record(tx: Tx, actor: Actor, verb: string, update: StatusUpdateRow, detail: object) {
  await announce(tx.sql, 'status_page', { id: update.status_page_id })
  await audit(tx, actor, `status_update.${verb}`, update, detail)
}
