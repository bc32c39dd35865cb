/** How many unscheduled tests a monitor may send, even if all that share its limits do so at once. */
import type { ForwardLoad } from './forward-quota.ts'
import type { MailboxUse } from './monitor-quota.ts'
import { type LoadedProbe, probeLimits } from './probe-quota.ts'
import { quotasOf } from './providers.ts'
import { capOf, type RelayLoad } from './relay-cap.ts'
import { dayS, volumeOf } from './volume.ts'

/** Infinite if no limit is known. */
export type SpareTests = { per_day: number; per_hour: number }

/** The loads include the monitor's own. */
export type SharedLoad = {
  account_uses: readonly MailboxUse[]
  probes: readonly LoadedProbe[]
  relay_loads: readonly RelayLoad[]
  /** Set if the monitor is a forward. */
  forward_load?: ForwardLoad | null
}

/** The rest is left for follow-ups and confirmations, on which alerts depend. */
const usableShare = 0.5

export function spareTests(use: MailboxUse, shared: SharedLoad): SpareTests {
  const own = (dayS * use.vantages) / use.period_s
  // What a limit leaves is divided in proportion to the scheduled tests.
  const shareOf = (limit: number, load: number) =>
    load === 0 ? Number.POSITIVE_INFINITY : (Math.max(0, limit - load) * usableShare * own) / load
  const ofMailbox = quotasOf(use).map(({ direction, per_day }) =>
    shareOf(
      per_day,
      shared.account_uses.reduce((sum, one) => sum + volumeOf(one)[direction], 0),
    ),
  )
  const ofAccounts = [
    ...shared.probes.flatMap(probeLimits),
    ...(shared.forward_load ? [shared.forward_load] : []),
  ].map(({ quota, per_day }) => shareOf(quota.per_day, per_day))
  const ofRelays = shared.relay_loads.map((load) => shareOf(capOf(load).per_day, load.per_day) / 24)
  return {
    per_day: Math.floor(Math.min(...ofMailbox, ...ofAccounts)),
    per_hour: Math.floor(Math.min(...ofRelays)),
  }
}
