/** A person's wish to get no more SMS. The review of the destination then warns of it. */
import type { LiveSettings } from '../../channels/live-settings.ts'
import type { Gateway } from '../../channels/sms/gateways/gateway.ts'
import { teamId } from '../../core/access/team.ts'
import { reviewAfterEdit } from '../../store/alerting/reviews.ts'
import type { Sql } from '../../store/db/connection.ts'
import { enableDestination } from '../../store/notifications/destinations.ts'
import { disableNumber, listOptOuts } from '../../store/notifications/opt-outs.ts'

export const optOut = (
  { sql, settings }: { sql: Sql; settings: Pick<LiveSettings, 'operator'> },
  address: string,
  gateway: string,
): Promise<void> =>
  disableNumber(sql, {
    address,
    gateway,
    reason: 'the number has opted out of SMS',
    isOperators: settings.operator.some((one) => one.address === address),
  })

/** False if the number had not opted out. */
export async function optIn(sql: Sql, address: string): Promise<boolean> {
  const owners = await listOptOuts(sql, address)
  for (const { customer_id } of owners) {
    await enableDestination(sql, { customer_id, address })
    await reviewAfterEdit(sql, customer_id ?? teamId)
  }
  return owners.length > 0
}

/**
 * An accepted test enables a number again, which is the way back if replies do not reach us. It may use only
 * the gateway that knows of the opt-out, as long as that exists.
 */
export async function gatewaysForTest(
  sql: Sql,
  address: string,
  wanted: readonly Gateway[],
  all: readonly Gateway[],
): Promise<readonly Gateway[]> {
  const names = (await listOptOuts(sql, address)).map(({ gateway }) => gateway)
  const knows = ({ name }: Gateway) => names.includes(name)
  return all.some(knows) ? wanted.filter(knows) : wanted
}
