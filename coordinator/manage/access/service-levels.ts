import type { Static } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import type { NewServiceLevel, ServiceLevelChange } from '../../contract/access/service-levels.ts'
import {
  customersHaveLevel,
  deleteServiceLevel,
  insertServiceLevel,
  lockServiceLevel,
  replaceServiceLevel,
  type ServiceLevel,
  type ServiceLevelRow,
} from '../../store/access/service-levels.ts'
import { type Actor, audit, type ById, type Tx } from '../actor.ts'
import { fieldError, found, withFreeName } from '../errors.ts'
import { requireTeamPolicy } from './team.ts'

export async function createServiceLevel(
  tx: Tx,
  actor: Actor,
  input: Static<typeof NewServiceLevel>,
): Promise<ServiceLevelRow> {
  const level = { id: uuidv7(tx.runtime), monitors_max: null, ...input }
  checkLevel(level)
  await requireTeamPolicy(tx.sql, input.team_policy_id)
  const row = await withFreeName('service level', () => insertServiceLevel(tx.sql, level))
  await audit(tx, actor, 'service_level.create', row, input)
  return row
}

export async function changeServiceLevel(
  tx: Tx,
  actor: Actor,
  { id, ...change }: ById & Static<typeof ServiceLevelChange>,
): Promise<ServiceLevelRow> {
  const level = { ...found(await lockServiceLevel(tx.sql, id), 'service level'), ...change }
  checkLevel(level)
  await requireTeamPolicy(tx.sql, change.team_policy_id)
  await withFreeName('service level', () => replaceServiceLevel(tx.sql, level))
  await audit(tx, actor, 'service_level.change', level, change)
  return level
}

export async function removeServiceLevel(tx: Tx, actor: Actor, { id }: ById): Promise<void> {
  const level = found(await lockServiceLevel(tx.sql, id), 'service level')
  if (await customersHaveLevel(tx.sql, id))
    throw new MailscoutError('CONFLICT', 'Customers have this service level: give them another one first')
  await deleteServiceLevel(tx.sql, id)
  await audit(tx, actor, 'service_level.delete', level)
}

function checkLevel(level: ServiceLevel): void {
  if (level.quorum > level.vantages)
    throw fieldError('quorum', `must be at most vantages (${level.vantages})`)
}
