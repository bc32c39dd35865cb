/** For a preview: where a monitor's mail would go, which shows its provider and the hourly checks. */

import { routesMax } from '../../../common/limits.ts'
import { domainOf, isMailAddress } from '../../../common/mail/headers.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { createResolver, resolveMailHosts } from '../../../common/smtp/mx.ts'
import type { TargetNames } from '../../core/monitors/quotas/monitor-quota.ts'
import type { SetupFacts } from './installation.ts'

/** Timeout for each of two tries. Short, because a user is waiting at a form. */
export const lookupMsMax = 750

/** Counts routes as probe/runner/find-routes.ts does. If DNS fails, only the names in the target are used. */
export async function lookUpRoutes(
  { setup, runtime }: { runtime: Runtime; setup: Pick<SetupFacts, 'dnsServers'> },
  { address = '', host }: TargetNames,
): Promise<{ mx: string[]; routes: number }> {
  if (host !== undefined || !isMailAddress(address)) return { mx: [], routes: 0 }
  const resolver = createResolver(setup.dnsServers, lookupMsMax)
  const hosts = await resolveMailHosts(domainOf(address), resolver, runtime).catch(() => [])
  const routes = hosts.flatMap(({ addresses }) => [...new Set(addresses.map(({ family }) => family))]).length
  // A backup MX says nothing about where the mailbox is.
  return {
    mx: hosts.slice(0, 1).map(({ host }) => host),
    routes: routes < 2 ? 0 : Math.min(routes, routesMax),
  }
}
