/** What the first `mailscout serve` creates: its probe, and a customer for the operator's own mail. */
import { uuidv7 } from '../../../common/runtime.ts'
import { builtInProbeId, ownCustomerId } from '../../core/operations/built-in.ts'
import { hasCustomers, insertCustomer } from '../../store/access/customers.ts'
import {
  addMissingServiceLevels,
  findServiceLevelByName,
  type ServiceLevel,
} from '../../store/access/service-levels.ts'
import { insertBuiltInProbe } from '../../store/fleet/built-in-probe.ts'
import { audit, systemActor, type Tx } from '../actor.ts'
import { found } from '../errors.ts'

/** The limits allow anything that the operator may want later. */
const ownLevel: ServiceLevel = {
  name: 'own',
  vantages: 5,
  quorum: 2,
  period_min_s: 5,
  mode: 'hedged',
  channels: ['sms', 'voice'],
  sms_per_day: 200,
  monitors_max: null,
}

/** Probes are never deleted, so the built-in one marks this as done, and a deleted customer stays deleted. */
export async function setUpFirstStart(tx: Tx): Promise<void> {
  const { sql, runtime } = tx
  if (!(await insertBuiltInProbe(sql, 'built-in', 'local'))) return
  await audit(tx, systemActor, 'probe.create', { id: builtInProbeId })
  if (await hasCustomers(sql)) return
  await addMissingServiceLevels(sql, [{ id: uuidv7(runtime), ...ownLevel }])
  const level = found(await findServiceLevelByName(sql, ownLevel.name), 'service level')
  const customer = { id: ownCustomerId, name: 'Own mail', service_level_id: level.id, country: null }
  await insertCustomer(sql, customer)
  await audit(tx, systemActor, 'customer.create', { id: customer.id, customer_id: customer.id })
}
