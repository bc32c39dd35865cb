/** Previews how many messages a monitor would send and which quotas it would exceed, before it is saved. */

import { routesMax } from '../../../common/limits.ts'
import { domainOf, isMailAddress } from '../../../common/mail/headers.ts'
import { arrivalOf, isService, senderOf } from '../../../common/monitor-types/kinds.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { createResolver, resolveMailHosts } from '../../../common/smtp/mx.ts'
import { isRelayable } from '../../../common/wire/abilities.ts'
import type { LiveSettings } from '../../channels/live-settings.ts'
import { forwardExcess } from '../../core/monitors/quotas/forward-quota.ts'
import { type MailboxUse, mailboxExcess, mailboxUseOf } from '../../core/monitors/quotas/monitor-quota.ts'
import { probeExcesses } from '../../core/monitors/quotas/probe-quota.ts'
import { accountKey, lowestHiddenQuota, quotasOf } from '../../core/monitors/quotas/providers.ts'
import { relayExcess } from '../../core/monitors/quotas/relay-cap.ts'
import {
  reachesReturnAddress,
  type Traffic,
  type Volume,
  volumeOf,
} from '../../core/monitors/quotas/volume.ts'
import { quotaWarnings, type SettingWarning } from '../../core/monitors/setting-warnings.ts'
import type { Database } from '../../store/db/database.ts'
import { listLoadedProbes } from '../../store/fleet/probes.ts'
import { listRelayLoads } from '../../store/fleet/relay-caps.ts'
import { readForwardLoad } from '../../store/monitors/forwards.ts'
import { listAccountUses } from '../../store/monitors/volumes.ts'
import type { SetupFacts } from './installation.ts'

type Context = { database: Database; runtime: Runtime; setup: SetupFacts; settings: LiveSettings }
/** `id`: null for a new monitor. */
type Draft = Parameters<typeof mailboxUseOf>[0] & { customer_id: string; id: string | null }

/** Timeout for each of two tries. Short, because a user is waiting at a form. */
const lookupMsMax = 750
const probesNamedMax = 3

export async function previewWarnings(
  context: Context,
  draft: Draft,
  { seesProbes }: { seesProbes: boolean },
): Promise<{ messages_per_day: Volume; warnings: SettingWarning[] }> {
  const { database } = context
  const { kind, period_s, customer_id, id, target } = draft
  const bare = mailboxUseOf(draft, { mx: [], routes: 0 })
  if (isService(kind) || !isMailAddress(bare.address))
    return { messages_per_day: volumeOf(bare), warnings: [] }
  const sharing = await database.asCustomer(customer_id, (sql) =>
    listAccountUses(sql, customer_id, accountKey(bare.address)),
  )
  const others = sharing.filter((other) => other.id !== id)
  const use = mayExceed(bare, others) ? await withRoutes(context, draft) : bare
  const except = id === null ? [] : [id]
  const added = {
    period_s,
    relay: senderOf(kind) === 'probe' && isRelayable(target.host === undefined ? {} : { host: target.host }),
    return_mailbox: reachesReturnAddress(use),
  }
  const probes = seesProbes ? await listLoadedProbes(database.system, except) : []
  const ofProbes = probes.flatMap((probe) => probeExcesses(probe, added)).slice(0, probesNamedMax)
  const loads = added.relay ? await listRelayLoads(database.system, [customer_id], except) : []
  const forwardMailbox =
    seesProbes && arrivalOf(kind) === 'forward_mailbox' ? context.settings.forwardMailbox : null
  const ofForwards = forwardExcess(await readForwardLoad(database.system, forwardMailbox, except), draft)
  return {
    messages_per_day: volumeOf(use),
    warnings: [
      ...quotaWarnings('mailbox_quota', [mailboxExcess(use, others)]),
      ...quotaWarnings('probe_quota', [...ofProbes, ofForwards]),
      ...quotaWarnings('relay_cap', [relayExcess(loads, period_s, { isCounted: false })]),
    ],
  }
}

/** Whether a quota could be exceeded in the worst case. Only then is a DNS lookup needed. */
function mayExceed(use: MailboxUse, others: readonly Traffic[]): boolean {
  const most = [{ ...use, routes: routesMax }, ...others].reduce(
    (sum, one) => sum + volumeOf(one).received,
    0,
  )
  return most > Math.min(lowestHiddenQuota, ...quotasOf(use).map(({ per_day }) => per_day))
}

/** Counts routes as probe/runner/find-routes.ts does. If DNS fails, only the names in the target are used. */
export async function withRoutes(
  { setup, runtime }: { runtime: Runtime; setup?: Pick<SetupFacts, 'dnsServers'> },
  monitor: Parameters<typeof mailboxUseOf>[0],
): Promise<MailboxUse> {
  const { address = '', host } = monitor.target
  if (setup === undefined || host !== undefined || !isMailAddress(address))
    return mailboxUseOf(monitor, { mx: [], routes: 0 })
  const resolver = createResolver(setup.dnsServers, lookupMsMax)
  const hosts = await resolveMailHosts(domainOf(address), resolver, runtime).catch(() => [])
  const routes = hosts.flatMap(({ addresses }) => [...new Set(addresses.map(({ family }) => family))]).length
  // A backup MX says nothing about where the mailbox is.
  const mx = hosts.slice(0, 1).map(({ host }) => host)
  return mailboxUseOf(monitor, { mx, routes: routes < 2 ? 0 : Math.min(routes, routesMax) })
}
