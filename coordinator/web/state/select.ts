/** Selectors and sort orders for the views. Pure. */

import { labelsOf } from '../../core/access/identifiers.ts'
import { hasAllLabels, readLabelFilter } from '../../core/access/labels.ts'
import { statuses } from '../../core/monitors/display-status.ts'
import { searchWords } from '../../core/monitors/search-words.ts'
import { builtInProbeId, ownCustomerId } from '../../core/operations/built-in.ts'
import type { Counts, Incident, Me, Monitor, Notification } from '../api/resources.ts'
import { apiUrl, type UrlParams } from '../api/routes.ts'
import { inMaintenance } from '../text/maintenance.ts'
import { statusOf } from '../text/verdicts.ts'
import type { State, StreamEvent } from './state.ts'

/** The filter of the monitor list. A null `standing` matches any status. */
export type MonitorQuery = {
  search: string
  standing: Counts['standings'][number]['standing'] | null
  customer?: string | undefined
  label?: string | undefined
}

/** A label that is still being typed filters nothing. */
export const usableLabel = (typed = ''): string | undefined => (readLabelFilter(typed) ? typed : undefined)

export const hasFilter = ({ search, standing, customer, label }: MonitorQuery): boolean =>
  search.trim() !== '' || standing !== null || customer !== undefined || label !== undefined

export const listPath = (filter: UrlParams<'/monitors'> = {}) =>
  apiUrl('/monitors', { order: 'grouped', include: 'summary', ...filter })

/** Changes whenever a list that shows the status of monitors may have changed. */
export const versionOf = ({ loads, counts }: State): string => `${loads} ${JSON.stringify(counts)}`

export const isUp = (monitor: Monitor): boolean => statusOf(monitor) === 'up'

const countedStatus = (monitor: Monitor, nowMs: number) =>
  !monitor.pause && inMaintenance(monitor, nowMs) ? 'maintenance' : statusOf(monitor)

/** The status of the worst of these monitors. `paused` only if all are, and null if there are none. */
export function standingOf(monitors: readonly Monitor[], nowMs: number) {
  const running = monitors.filter(({ pause }) => !pause)
  if (running.length === 0) return monitors.length === 0 ? null : 'paused'
  const shown = running.map((monitor) => (isUp(monitor) ? 'up' : countedStatus(monitor, nowMs)))
  return statuses.find((status) => shown.some((one) => one === status)) ?? 'up'
}

/** Matches the coordinator's order: monitors that are up come last, even in maintenance. */
function severity(monitor: Monitor): number {
  const status =
    !isUp(monitor) && !monitor.pause && monitor.maintenance !== null ? 'maintenance' : statusOf(monitor)
  const rank = statuses.indexOf(status)
  return rank < 0 ? statuses.length : rank
}

export function monitorsInOrder(monitors: Iterable<Monitor>): Monitor[] {
  return [...monitors].sort(
    (a, b) =>
      severity(a) - severity(b) ||
      (isUp(a) ? compareText(a.customer_name, b.customer_name) : 0) ||
      compareText(a.group, b.group) ||
      compareText(a.name, b.name) ||
      compareText(a.id, b.id),
  )
}

/** A domain or mail system. Two customers may each have one of the same name. */
export type Group = Pick<Monitor, 'customer_id' | 'group'>

export const groupKey = ({ customer_id, group }: Group): string => `${customer_id} ${group}`

export const monitorsOfGroup = ({ monitors }: Pick<State, 'monitors'>, group: Group): Monitor[] =>
  monitorsInOrder([...monitors.values()].filter((monitor) => groupKey(monitor) === groupKey(group)))

/** Locations and quorum are left out while the built-in probe is the only one. */
export const hasOneHost = ({ probes }: State): boolean => probes?.size === 1 && probes.has(builtInProbeId)

/** The loaded part of the list, plus any other known monitors that are not up, up to a limit. */
export const listedMonitors = ({ monitors, listed }: State): Monitor[] =>
  monitorsInOrder(
    [...monitors.values()].filter((monitor) => !isUp(monitor) || listed.ids.has(monitor.id)),
  ).slice(0, listed.ids.size + troubledShownMax)

/** An operator sees whose monitor it is, unless all are for the operator's own mail. */
export const showsCustomers = ({
  me,
  hasOneCustomer,
  state,
}: {
  me: Me
  hasOneCustomer: boolean
  state: State
}): boolean =>
  me.customer_id === null &&
  (!hasOneCustomer || (state.monitors.values().next().value?.customer_id ?? ownCustomerId) !== ownCustomerId)

export const servesSeveral = ({ me, hasOneCustomer }: { me: Me; hasOneCustomer: boolean }): boolean =>
  me.customer_id === null && !hasOneCustomer

const unproblematic: readonly string[] = ['maintenance', 'pending', 'paused', 'up']

export const isTroubled = (monitor: Monitor, nowMs: number): boolean =>
  !unproblematic.includes(countedStatus(monitor, nowMs))

/** How many monitors need attention. */
export const troubledCount = ({ standings: counted }: Counts): number =>
  counted.reduce(
    (sum, { standing, monitors }) => (unproblematic.includes(standing) ? sum : sum + monitors),
    0,
  )

/**
 * Whether the loaded monitors disagree with the coordinator's counts. This happens because there is no event
 * for a deleted monitor or for the start of maintenance.
 */
export function isOutdated({ counts, monitors, listed }: State, nowMs: number): boolean {
  if (listed.next === null && counts.monitors !== monitors.size) return true
  const troubled = [...monitors.values()].filter((monitor) => isTroubled(monitor, nowMs))
  if (listed.next !== null && troubledCount(counts) > troubled.length)
    return troubled.length < troubledShownMax
  return statuses.some((status) => {
    const counted = counts.standings.find((count) => count.standing === status)?.monitors ?? 0
    const known = troubled.filter((monitor) => countedStatus(monitor, nowMs) === status).length
    return !unproblematic.includes(status) && counted !== known
  })
}

/** A new customer has no event, but its first monitor has. */
export const isOfNewCustomer = ({ monitors }: State, { kind, resource }: StreamEvent): boolean =>
  kind === 'monitor' &&
  resource.customer_id !== ownCustomerId &&
  ![...monitors.values()].some(({ customer_id }) => customer_id === resource.customer_id)

/** Whether an event may change the counts. A monitor that is up and not loaded does not. */
export function changesCounts({ monitors }: State, { kind, resource }: StreamEvent): boolean {
  if (kind === 'incident') return true
  if (kind !== 'monitor') return false
  const known = monitors.get(resource.id)
  if (known === undefined) return !isUp(resource)
  return (
    statusOf(known) !== statusOf(resource) || (known.maintenance === null) !== (resource.maintenance === null)
  )
}

/** At most this many monitors with problems are loaded automatically, which is more than anyone can scan. */
export const troubledShownMax = 200

/** False for a monitor that is not loaded. */
export function isInMaintenance({ monitors }: State, { monitor_id }: Incident, nowMs: number): boolean {
  const monitor = monitors.get(monitor_id)
  return monitor !== undefined && countedStatus(monitor, nowMs) === 'maintenance'
}

/** Newest first, because the user was probably just alerted. Those in maintenance come last. */
export function openIncidents(state: State, nowMs: number): Incident[] {
  const rank = (incident: Incident): number => Number(isInMaintenance(state, incident, nowMs))
  return [...state.incidents.values()]
    .filter((incident) => incident.resolved_at === null)
    .sort((a, b) => rank(a) - rank(b) || compareText(b.opened_at, a.opened_at))
}

export const incidentsOf = (state: State, monitorId: string): Incident[] =>
  [...state.incidents.values()]
    .filter((incident) => incident.monitor_id === monitorId)
    .sort((a, b) => compareText(b.opened_at, a.opened_at))

export const notificationsInOrder = (notifications: Iterable<Notification>): Notification[] =>
  [
    ...new Map([...notifications].map((notification) => [messageOf(notification), notification])).values(),
  ].sort(
    (a, b) =>
      compareText(b.accepted_at ?? b.first_due_at, a.accepted_at ?? a.first_due_at) ||
      compareText(b.id, a.id),
  )

/** A deduplication key, so that notifications sent as one summary are shown once. */
function messageOf({ id, accepted_at, address, text }: Notification): string {
  return accepted_at === null ? id : `${accepted_at} ${address} ${text}`
}

export const notificationsOf = (state: State, incidentId: string): Notification[] =>
  notificationsInOrder(
    [...state.notifications.values()].filter((notification) => notification.incident_id === incidentId),
  )

/** Applies the coordinator's search rules to the loaded monitors. */
export function searchMonitors(
  { monitors, incidents }: Pick<State, 'monitors' | 'incidents'>,
  { search, standing, customer, label = '' }: MonitorQuery,
  nowMs: number,
): Monitor[] {
  const words = searchWords(search)
  const labels = readLabelFilter(label) ?? {}
  const codes = Map.groupBy(incidents.values(), ({ monitor_id }) => monitor_id)
  const found = [...monitors.values()].filter((monitor) => {
    const { id, name, group, target, customer_name, decision } = monitor
    const exact = [decision, ...(codes.get(id) ?? []).map(({ code }) => code.toLowerCase())]
    const text = [id, name, group, target.address ?? target.domain ?? '', target.host ?? '', customer_name]
      .join('\n')
      .toLowerCase()
    const isWanted = standing === null || countedStatus(monitor, nowMs) === standing
    return (
      isWanted &&
      hasAllLabels(labelsOf(monitor), labels) &&
      (customer ?? monitor.customer_id) === monitor.customer_id &&
      words.every((word) => exact.includes(word) || text.includes(word))
    )
  })
  return monitorsInOrder(found)
}

/** By code unit, so that the order does not depend on the device's language. */
const compareText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0)
