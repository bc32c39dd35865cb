/**
 * Completes an entry with the API's defaults, and compares it with what is stored. No I/O. An unchanged entry
 * is not validated again, because the rules may have become stricter since it was stored.
 */

import { isDeepStrictEqual } from 'node:util'
import { isoTime } from '../../../../common/durations.ts'
import { secretsOf } from '../../../../common/wire/assignment.ts'
import { type MonitorSettings, monitorDefaults } from '../../../contract/monitors/monitor-settings.ts'
import { withinLevel } from '../../../core/monitors/settings/derive.ts'
import { setFields, type Wish, wishOf, withoutWish } from '../../../core/monitors/settings/wish.ts'
import type { Country } from '../../../core/notifications/sms/phone-numbers.ts'
import { type Difference, differences } from '../../../core/text/differences.ts'
import { severeBySmsDefault } from '../../../core/warnings/notify.ts'
import type { ManageContext } from '../../../manage/actor.ts'
import { fieldError, RequestError } from '../../../manage/errors.ts'
import { showTarget, takeTarget } from '../../../manage/monitors/login.ts'
import { beyondLevel, contradictions, describeMonitor } from '../../../manage/monitors/monitor-rules.ts'
import type { NewMonitorRequest } from '../../../manage/monitors/monitors.ts'
import {
  type KnownDestination,
  readDestinations,
  shownMethods,
  type TypedDestination,
} from '../../../manage/notifications/destinations.ts'
import type { ServiceLevel } from '../../../store/access/service-levels.ts'
import type { Fields, List } from '../core/entries.ts'
import type { StoredMethod } from '../store/snapshot.ts'
import type { OpenSecret } from './stored.ts'

/** `customer`: the entry's owner after the change, or null for the team. */
export type CompareContext = {
  context: ManageContext
  openSecret: OpenSecret
  customer: { level: ServiceLevel; country: Country | null } | null
}

/** `fields` may hold secrets. `differences` never does. */
export type Comparison = { fields: Fields; differences: Difference[] }

export const defaults: Partial<Record<List, Fields>> = {
  service_levels: { preset: null, monitors_max: null, uptime_target_percent: null, team_policy_id: null },
  schedules: { hours: null, overrides: [], first_turn: 0, kept_turns: [] },
  escalation_policies: {
    repeat: 0,
    repeat_until_acknowledged: false,
    remind_after_s: null,
    warnings: 'free_channels',
    escalate_warnings: false,
  },
  // A file is complete, and exports leave out a missing policy. So here alone, the default is none.
  monitors: { ...monitorDefaults, team_policy_id: null },
  maintenance_windows: { monitor_ids: null },
  status_pages: { published: false, slug: null, host: null },
}

/** @throws RequestError */
export function compare(
  list: List,
  given: Fields,
  before: Fields | undefined,
  around: CompareContext,
): Comparison {
  const fields = { ...defaults[list], ...given }
  if (list === 'contacts') return compareContact(fields, before, around)
  // Its default differs from what earlier policies have, so a file that omits it keeps the stored value.
  if (list === 'escalation_policies')
    fields.severe_warnings_by_sms ??= before?.severe_warnings_by_sms ?? severeBySmsDefault(given)
  if (list === 'schedules' && before !== undefined) return compareSchedule(given, before)
  if (list === 'monitors')
    return compareMonitor(fields as NewMonitorRequest, before as SavedMonitor | undefined, around)
  for (const name of ['starts_at', 'ends_at']) {
    const timeMs = Date.parse(String(fields[name]))
    if (!Number.isNaN(timeMs)) fields[name] = isoTime(timeMs)
  }
  return { fields, differences: before === undefined ? [] : differences(before, fields) }
}

/**
 * People swap shifts in the dashboard, so a file without `overrides` keeps the stored ones. Overrides are
 * written only if they differ, which keeps past ones in the calendar.
 */
function compareSchedule(
  { overrides, ...given }: Fields,
  { overrides: held, ...before }: Fields,
): Comparison {
  const fields = { hours: null, ...withoutPosition(given) }
  const swapped = overrides === undefined ? [] : differences(held, overrides, 'overrides')
  return {
    fields: swapped.length === 0 ? fields : { ...fields, overrides },
    differences: [...differences(withoutPosition(before), fields), ...swapped],
  }
}

/** A stored rotation goes on from where it is, however old the file. */
const withoutPosition = ({ first_turn: _, kept_turns: __, ...fields }: Fields): Fields => fields

const newSecret = (field: string): Difference => ({ field, from: '(secret)', to: '(new secret)' })

/** Parses a contact's methods. One that is stored already keeps its id. @throws RequestError */
export function readMethods(fields: Fields, before: Fields | undefined, around: CompareContext) {
  const known = ((before?.methods ?? []) as StoredMethod[]).map((method): KnownDestination => {
    const text = around.openSecret(method.id)
    const plain = { kind: method.kind, address: method.address }
    return { ...method, destination: text === undefined ? plain : text && JSON.parse(text) }
  })
  const methods = readDestinations(around.context, fields.methods as TypedDestination[], {
    list: 'methods',
    before: known,
    country: around.customer?.country ?? null,
    isCustomers: around.customer !== null,
  })
  return { known, methods }
}

function compareContact(fields: Fields, before: Fields | undefined, around: CompareContext): Comparison {
  const { known, methods } = readMethods(fields, before, around)
  // The API would generate a secret and show it once, which here would leak it into a CI log.
  const unsigned = methods.findIndex(({ new_secret }) => new_secret !== undefined)
  if (unsigned >= 0)
    throw fieldError(`methods.${unsigned}.secret`, 'is required for a new webhook: give its signing secret')
  if (before === undefined) return { fields, differences: [] }
  const shown = differences(
    { ...before, methods: shownMethods(known) },
    { ...fields, methods: shownMethods(methods) },
  )
  const hasNewSecret = methods.some(({ id, destination }) =>
    known.some((was) => was.id === id && !isDeepStrictEqual(was.destination, destination)),
  )
  return { fields, differences: shown.length === 0 && hasNewSecret ? [newSecret('methods')] : shown }
}

export type SavedMonitor = MonitorSettings & { wish: Wish }

/** An export has a value as the service level limits it. That does not replace the value that was set. */
function keptWish(before: Wish, given: Wish, level: ServiceLevel): Wish {
  const limited = withinLevel(before, level)
  const kept = setFields(given).filter((name) => given[name] === limited[name])
  return { ...given, ...wishOf({ ...before, set_fields: kept }) }
}

/** Null stands for a derived value, where that is needed to show a difference. */
const wishDifferences = (before: SavedMonitor, wish: Wish): Difference[] =>
  differences(before.wish, wish).map(({ field, from, to }) => {
    const derived = (before as Fields)[field]
    return { field, from: from ?? (derived === to ? null : (derived ?? null)), to }
  })

function compareMonitor(
  given: NewMonitorRequest,
  before: SavedMonitor | undefined,
  { customer, openSecret }: CompareContext,
): Comparison {
  if (customer === null) throw new Error('only customers have monitors')
  const identity = 'external_id' in given && given.external_id !== null ? 'external_id' : 'name'
  if (before !== undefined && before.kind !== given.kind)
    throw fieldError(
      'kind',
      `cannot be changed from ${before.kind}: give the new monitor another ${identity}`,
    )
  const taken = takeTarget(given.kind, given.target, () => 'new', before?.target)
  const { level } = customer
  const described = describeMonitor({ ...given, target: taken.target })
  const after = { ...described, wish: before ? keptWish(before.wish, described.wish, level) : described.wish }
  const found: Difference[] = []
  let written = given.target
  if (before !== undefined) {
    found.push(
      ...differences(
        { ...withoutWish(before), target: showTarget(before.target), locked_fields: null, wish: null },
        { ...after, target: showTarget(after.target), locked_fields: null, wish: null },
      ),
      ...wishDifferences(before, after.wish),
    )
    const [held] = secretsOf(before)
    if (taken.secret !== undefined && taken.secret.text !== (held && openSecret(held)))
      found.push(newSecret('mailbox' in given.target ? 'target.mailbox.auth' : 'target.auth'))
    // Omit the secret if the stored one may be kept, so that probes need not fetch it again.
    else if (takeTarget(given.kind, showTarget(after.target), () => 'new', before.target).errors.length === 0)
      written = showTarget(after.target)
  }
  const isUnchanged = before !== undefined && found.length === 0
  const broken = isUnchanged
    ? []
    : [...contradictions(after, level, before?.wish), ...beyondLevel(after.wish, level, before?.wish)]
  if (broken.length + taken.errors.length > 0) throw new RequestError([...broken, ...taken.errors])
  return { fields: { ...after, target: written }, differences: found }
}

/** A stored monitor as a file describes it. */
export function asEntry(monitor: SavedMonitor, level: ServiceLevel): Fields {
  const { name, kind, target, wish, ...others } = withoutWish(monitor)
  return { name, kind, target: showTarget(target), ...withinLevel(wish, level), ...others }
}
