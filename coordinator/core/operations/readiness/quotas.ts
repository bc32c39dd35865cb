/** Mailboxes, relays and return mailboxes in which test messages exceed the provider's limit. */

import { forwardExcess } from '../../monitors/quotas/forward-quota.ts'
import { type MailboxUse, mailboxExcess, tenantExcess } from '../../monitors/quotas/monitor-quota.ts'
import { probeExcesses } from '../../monitors/quotas/probe-quota.ts'
import { accountKey, tenantOf } from '../../monitors/quotas/providers.ts'
import { volumeOf } from '../../monitors/quotas/volume.ts'
import { limitName, limitSlows, slowingText } from '../../warnings/kinds/installation/sending-limit.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type Named, type ReadinessItem, some, step, suggestion } from './item.ts'

const id = 'provider_limits'
const shown = 5

function slowedOrOk(facts: ReadinessFacts): ReadinessItem {
  const { slowing_limits = [] } = facts
  if (slowing_limits.length === 0) return item(id, 'ok', 'No known limit of Google or Microsoft is exceeded.')
  return item(id, 'warning', 'Monitors are tested less often, to stay within a sending limit.', {
    consequence: 'Their alerts come later. Each further monitor slows them more.',
    steps: [
      ...slowing_limits.map((limit) => step(`${limitName(limit)}: ${slowingText(limit)}.`)),
      step(limitSlows.advice),
    ],
  })
}

export function providerLimits(facts: ReadinessFacts): ReadinessItem {
  const { busy_mailboxes, loaded_probes, forward_load } = facts
  const ofForwards = [forwardExcess(forward_load ?? null) ?? []].flat().map((excess) => ({
    ...excess,
    kind: null,
    of: { id: '', name: 'the forward mailbox' },
  }))
  const ofProbes = loaded_probes.flatMap((probe) =>
    probeExcesses(probe).map((excess) => ({ ...excess, kind: 'probe' as const, of: probe })),
  )
  const over = [
    ...ofForwards,
    ...ofProbes,
    ...mailboxesOver(busy_mailboxes),
    ...tenantsOver(busy_mailboxes),
  ].toSorted((a, b) => Number(a.quota.is_uncertain ?? false) - Number(b.quota.is_uncertain ?? false))
  if (over.length === 0) return slowedOrOk(facts)
  const first = over.slice(0, shown)
  const names = some(
    first.map(({ of }) => of.name),
    over.length,
  )
  const more = {
    consequence:
      "Past its limit, a monitored mailbox looks like an outage, and a probe's account stops its tests.",
    steps: first.map(({ kind, of, text }) => step(kind === 'monitor' ? `${of.name}: ${text}` : text)),
    concerns: {
      count: over.length - ofForwards.length,
      first: first.flatMap(({ kind, of: { id, name } }) => (kind ? { kind, id, name } : [])),
    },
  }
  return over.every(({ quota }) => quota.is_uncertain)
    ? suggestion(id, `More messages than a new or small account is allowed: ${names}.`, more)
    : item(id, 'warning', `More messages than the mail provider allows: ${names}.`, more)
}

type Use = Named & MailboxUse

const busiestFirst = (uses: readonly Use[]): Use[] =>
  uses.toSorted((a, b) => volumeOf(b).sent - volumeOf(a).sent || volumeOf(b).received - volumeOf(a).received)

/** One entry for each account, in the name of its busiest monitor. */
function mailboxesOver(uses: readonly Use[]) {
  return [...Map.groupBy(uses, ({ address }) => accountKey(address)).values()].flatMap((sharing) => {
    const [busiest, ...others] = busiestFirst(sharing)
    const excess =
      busiest && mailboxExcess({ ...busiest, hosts: sharing.flatMap(({ hosts }) => hosts) }, others)
    return busiest && excess ? [{ ...excess, kind: 'monitor' as const, of: busiest }] : []
  })
}

/** Likewise for each organization with several accounts. A single one has its entry already. */
function tenantsOver(uses: readonly Use[]) {
  return [...Map.groupBy(uses, tenantOf)].flatMap(([tenant, sharing]) => {
    const accounts = new Set(sharing.map(({ address }) => accountKey(address)))
    const [busiest, ...others] = busiestFirst(sharing)
    if (tenant === undefined || busiest === undefined || accounts.size < 2) return []
    const excess = tenantExcess(tenant, busiest, others)
    return excess ? [{ ...excess, kind: 'monitor' as const, of: busiest }] : []
  })
}
