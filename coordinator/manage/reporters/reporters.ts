import type { Static } from 'typebox'
import { uuidv7 } from '../../../common/runtime.ts'
import type { NewReporter } from '../../contract/reporters/reporters.ts'
import { reporterFingerprints } from '../../store/access/leftovers.ts'
import {
  findReporter,
  insertReporter,
  type ReporterRow,
  revokeReporter,
} from '../../store/reporters/reporters.ts'
import { hashKey } from '../access/api-keys.ts'
import { requireCustomer } from '../access/known-customer.ts'
import { withinLimits } from '../access/limits.ts'
import { type Actor, audit, type ById, customerOf, type Tx } from '../actor.ts'
import { found } from '../errors.ts'

type Input = Static<typeof NewReporter>

export const isReporterToken = (text: string): boolean => /^msr_[\w-]{43}$/.test(text)

/** Null: the operator. */
export const ownerOfNewReporter = (actor: Actor, { customer_id: named }: Input): string | null =>
  (actor.customer_id ?? named ?? null) === null ? null : customerOf(actor, named ?? undefined)

/** `token` is not stored, and cannot be shown again. */
export async function createReporter(
  tx: Tx,
  actor: Actor,
  input: Input,
): Promise<{ row: ReporterRow; token: string }> {
  const { name } = input
  const customer_id = ownerOfNewReporter(actor, input)
  if (customer_id !== null) await requireCustomer(tx.sql, customer_id)
  const token = `msr_${Buffer.from(tx.runtime.randomBytes(32)).toString('base64url')}`
  const insert = () =>
    insertReporter(tx.sql, { id: uuidv7(tx.runtime), customer_id, name, token_hash: hashKey(token) })
  const row = await (customer_id === null
    ? insert()
    : withinLimits(tx, { customer_id }, ['reporters'], insert))
  await audit(tx, actor, 'reporter.create', row, { name })
  return { row, token }
}

export async function removeReporter(tx: Tx, actor: Actor, { id }: ById): Promise<void> {
  const row = found(await findReporter(tx.sql, actor.customer_id, id), 'reporter')
  const reporter_fingerprints = await reporterFingerprints(tx.sql, 'id', id)
  await revokeReporter(tx.sql, id)
  await audit(tx, actor, 'reporter.revoke', row, { name: row.name, reporter_fingerprints })
}
