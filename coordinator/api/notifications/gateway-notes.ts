/** What responses say about alerts by SMS while a gateway is untested or failing. */
import { gatewayNotes } from '../../core/notifications/sms/gateway-text.ts'
import type { Reader } from '../../core/text/remedies.ts'
import { readGateways } from '../../flow/notifications/gateway-health.ts'
import type { RouteContext } from '../context.ts'

/** Call it before the request's transaction, which must not wait for a second connection. */
export async function readGatewayNotes(
  { database, settings, runtime }: Pick<RouteContext, 'database' | 'settings' | 'runtime'>,
  reader: Reader,
): Promise<string[]> {
  return gatewayNotes(await readGateways(database.system, settings), reader, runtime.wallMs())
}

/** Whether saved monitors or contacts depend on a gateway. */
export const usesSms = (
  monitors: readonly { uses_sms: boolean }[],
  methodLists: readonly unknown[],
): boolean =>
  monitors.some(({ uses_sms }) => uses_sms) ||
  methodLists.some((methods) => Array.isArray(methods) && methods.some((method) => method?.kind === 'sms'))
