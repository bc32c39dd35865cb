/**
 * Loads the facts of monitors, saved or not, and derives their settings (core/monitors/settings/derive.ts).
 */
import { sendsMail } from '../../../common/monitor-types/kinds.ts'
import type { LiveSettings } from '../../channels/live-settings.ts'
import type { Test } from '../../core/fleet/can-run.ts'
import {
  type Accounts,
  type Allowance,
  allowancesOf,
  claimsOf,
  outOfStep,
  type Sender,
  sharesOf,
} from '../../core/monitors/quotas/allowances.ts'
import { forwardQuotasOf } from '../../core/monitors/quotas/forward-quota.ts'
import { sharingWarnings } from '../../core/monitors/quotas/sharing-warnings.ts'
import type { SettingWarning } from '../../core/monitors/setting-warnings.ts'
import { deriveSettings, type Facts, type Level, wantedPeriodS } from '../../core/monitors/settings/derive.ts'
import {
  areRelayed,
  countLocations,
  type KnownProbe,
  newMonitor,
} from '../../core/monitors/settings/locations.ts'
import type { Derived, Wish } from '../../core/monitors/settings/wish.ts'
import { asCustomer } from '../../store/access/team.ts'
import type { Sql } from '../../store/db/connection.ts'
import {
  type Basis,
  readKnownProbes,
  readStoredFacts,
  type StoredFacts,
} from '../../store/monitors/derivation.ts'
import { readProbeAccounts, readSharers, senderOf } from '../../store/monitors/senders.ts'

export type Draft = Test & {
  id: string
  customer_id: string
  daily_budget: number | null
  wish: Wish
  level: Level
  /** A saved monitor has its stored facts. They are read unless they are given. */
  stored?: StoredFacts | 'none'
  /** What DNS says about the target, while no test has shown it. */
  looked_up?: { mx: readonly string[]; routes: number }
}

export type Derivation = {
  settings: Derived & Basis
  is_troubled: boolean
  /** What saving it does to other monitors, and the limits that it exceeds. */
  warnings: () => SettingWarning[]
}

type Context = { sql: Sql; settings: Pick<LiveSettings, 'forwardMailbox'> }

export const readAccounts = async ({ sql, settings }: Context): Promise<Accounts> => ({
  probes: await readProbeAccounts(sql),
  forward_quotas: forwardQuotasOf(settings.forwardMailbox),
})

/** The limits of these senders, with all others that use them, whoever their customer is. */
export async function readAllowances(
  sql: Sql,
  subjects: readonly Sender[],
  accounts: Accounts,
): Promise<Allowance[]> {
  const limited = subjects.filter((subject) => claimsOf(subject, accounts).length > 0)
  if (limited.length === 0) return []
  return allowancesOf(
    limited,
    await asCustomer(sql, '*', () => readSharers(sql, limited, accounts)),
    accounts,
  )
}

/** In the order of the drafts. `outdated`: the other monitors whose share of a limit changes with them. */
export async function deriveAll(
  context: Context,
  drafts: readonly Draft[],
): Promise<{ derived: Derivation[]; outdated: string[] }> {
  const { sql } = context
  const [probes, accounts, read] = await Promise.all([
    readKnownProbes(sql),
    readAccounts(context),
    readStoredFacts(
      sql,
      drafts.flatMap(({ id, stored }) => (stored === undefined ? id : [])),
    ),
  ])
  const located = drafts.map((draft) =>
    locate(draft, draft.stored === 'none' ? undefined : (draft.stored ?? read.get(draft.id)), probes),
  )
  const allowances = await readAllowances(
    sql,
    located.flatMap(({ sender }) => sender ?? []),
    accounts,
  )
  const shares = sharesOf(allowances)
  const derived = located.map(({ draft, stored, facts, locations, sender }): Derivation => {
    const share = stored?.is_troubled ? heldShare(stored) : shares.get(draft.id)
    const settings = deriveSettings(draft.wish, { ...facts, allowed_period_s: share?.period_s ?? 0 })
    const wanted_period_s = sender?.wanted_period_s ?? null
    const isSlowed = wanted_period_s !== null && settings.period_s > wanted_period_s
    return {
      settings: {
        ...settings,
        ...locations,
        wanted_period_s,
        slowed_by: (isSlowed && share?.slowed_by) || null,
        relayed: areRelayed(
          draft,
          probes.filter(({ probe_id }) => sender?.probe_ids.includes(probe_id)),
        ),
      },
      is_troubled: stored?.is_troubled === true,
      warnings: () => (sender ? sharingWarnings({ ...sender, ...settings }, allowances, own) : []),
    }
  })
  const own = new Set(drafts.map(({ id }) => id))
  return { derived, outdated: outOfStep(allowances, shares).flatMap(({ id }) => (own.has(id) ? [] : id)) }
}

/** During an outage, no new limit slows the monitor. */
const heldShare = ({ period_s, slowed_by }: StoredFacts) => (slowed_by ? { period_s, slowed_by } : undefined)

/** The monitor before sending limits. */
function locate(draft: Draft, stored: StoredFacts | undefined, probes: readonly KnownProbe[]) {
  const { kind, daily_budget, level, wish } = draft
  const known = stored ?? newMonitor
  const locations =
    stored?.is_troubled && stored.locations > 0
      ? { counted_probes: stored.counted_probes, locations: stored.locations }
      : countLocations({ ...draft, ...known }, probes)
  const facts: Facts = { kind, daily_budget, level, locations: locations.locations }
  if (!sendsMail(kind)) return { draft, stored, facts, locations, sender: null }
  const unlimited = deriveSettings(wish, facts)
  const wanted_period_s = wantedPeriodS(wish, facts)
  const assigned = stored?.assigned_probes ?? []
  const sender = senderOf({
    ...draft,
    ...unlimited,
    // One that sends nothing still names the limits that it has left to the others.
    ...(stored?.is_idle && { period_s: Number.POSITIVE_INFINITY }),
    ...(stored?.slowed_by && wanted_period_s !== null && !stored.is_idle && { period_s: stored.period_s }),
    wanted_period_s: stored?.is_idle ? null : wanted_period_s,
    slowed_by: stored?.slowed_by ?? null,
    probe_ids: assigned.length >= unlimited.vantages ? assigned : [...assigned, ...locations.counted_probes],
    mx: stored?.mx ?? [],
    ...(!stored?.mx.length && draft.looked_up),
  })
  return { draft, stored, facts, locations, sender }
}
