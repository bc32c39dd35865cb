import { MailscoutError } from '../../../common/errors.ts'
import { excessText, grownExcess, type Limited } from '../../core/access/customer-limits.ts'
import { lockCounts, readExcess } from '../../store/access/customer-limits.ts'
import type { Tx } from '../actor.ts'

/** Makes the change, and throws if it has raised one of these counts past its limit. */
export async function withinLimits<T>(
  { sql, countsAtEnd }: Tx,
  { customer_id, systemId }: { customer_id: string; systemId?: string },
  kinds: readonly Limited[],
  change: () => Promise<T>,
): Promise<T> {
  if (countsAtEnd) return await change()
  const count = () => readExcess(sql, [customer_id], kinds, systemId)
  await lockCounts(sql, customer_id)
  const before = await count()
  const result = await change()
  const excess = grownExcess(before, await count())
  if (excess !== undefined) throw new MailscoutError('CONFLICT', excessText(excess))
  return result
}

/** For a change that may add a monitor to a mail system. */
export const withinSystemLimit = <T>(
  tx: Tx,
  customer_id: string,
  systemId: string | null,
  change: () => Promise<T>,
): Promise<T> =>
  systemId === null ? change() : withinLimits(tx, { customer_id, systemId }, ['system_monitors'], change)
