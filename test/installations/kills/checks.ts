/**
 * Invariants for every history, whatever was killed and when. Each check returns its violations as text,
 * including what to search for in the logs.
 */

import { steadyAfterMs } from '../../../coordinator/core/alerting/flapping.ts'
import { updateEveryMs } from '../../../coordinator/core/alerting/updates.ts'
import {
  type History,
  type Interval,
  intersect,
  isRepeat,
  longestServed,
  overlaps,
  readyTimes,
  type SeenIncident,
  type SeenNotification,
  type Sms,
  servedShare,
  serviceTimes,
  totalWithin,
  union,
} from './history.ts'
import { heldUntilMs, stepsOf } from './steps.ts'
import { webhookFaults } from './webhook.ts'

export type Fault = { check: string; what: string }
type Check = (history: History) => string[]

/**
 * If hardly any coordinator was ever ready, nothing could ever count as late, and the checks would prove
 * nothing.
 */
const servedShareMin = 0.2
/** A due step must be taken this soon after a coordinator and the database are ready. */
export const stepMsMax = 5_000
/** The longest delay with which a probe starts a scheduled test. */
const startMs = 2_000
/** Between the start of a slot and the row that records it. */
const marginMs = 500

export const checks: Readonly<Record<string, Check>> = {
  'an acknowledged result is lost': lostResults,
  'a result is there twice': doubledResults,
  'a record was refused': ({ refused }) => refused.map(({ id, code, detail }) => `${id}: ${code} ${detail}`),
  'a slot was missed': missedSlots,
  'an unmarked SMS came twice': unmarkedDuplicates,
  'a due step was late': lateSteps,
  'a page was late at the gateway': lateNotifications,
  'a webhook event was lost, doubled or out of order': webhookFaults,
  'an incident is stuck': stuckIncidents,
  'an incident was not told of': untoldIncidents,
  'an all-clear is missing': missingAllClears,
  'a page although the mail worked': falseIncidents,
  'an outage was told of late or never': lateIncidents,
  'too little was served to judge by': hardlyServed,
  'a process ended by itself': ({ unexpectedEnds }) => [...unexpectedEnds],
}

export const evaluate = (history: History): Fault[] =>
  Object.entries(checks).flatMap(([check, find]) => find(history).map((what) => ({ check, what })))

const iso = (ms: number): string => new Date(ms).toISOString().slice(11, 23)
const show = ({ id, code }: SeenIncident): string => `incident ${code} (${id})`

function lostResults({ acknowledged, results }: History): string[] {
  const seen = new Set(results.map(({ id }) => id))
  return acknowledged
    .filter(({ id }) => !seen.has(id))
    .map(({ id, monitorId, atMs }) => `${id} of monitor ${monitorId}, acknowledged at ${iso(atMs)}`)
}

function doubledResults({ results }: History): string[] {
  const byId = Map.groupBy(results, ({ id }) => id)
  const bySlot = Map.groupBy(
    results.filter(({ cause }) => cause === 'slot'),
    ({ monitorId, probeId, slotMs }) => `monitor ${monitorId}, probe ${probeId}, slot ${iso(slotMs ?? 0)}`,
  )
  return [...byId, ...bySlot].flatMap(([what, same]) =>
    same.length > 1 ? [`${what}: ${same.length} times`] : [],
  )
}

/** A probe keeps testing whatever else is down, so a slot may be missing only while that probe was down. */
function missedSlots({ results, monitors, probes, endedMs }: History): string[] {
  const slots = Map.groupBy(
    results.filter(({ cause, slotMs }) => cause === 'slot' && slotMs !== null),
    ({ monitorId, probeId }) => `${monitorId} ${probeId}`,
  )
  const faults: string[] = []
  for (const { id, name, periodMs } of monitors) {
    for (const [probeId, lives] of Object.entries(probes)) {
      const present = readyTimes(lives, endedMs)
      const tested = new Set(slots.get(`${id} ${probeId}`)?.map(({ slotMs }) => slotMs ?? 0))
      const firstMs = Math.min(...tested)
      if (tested.size === 0) faults.push(`${name}: probe ${probeId} has reported no slot`)
      // The last slots may still be under way.
      for (let slotMs = firstMs; slotMs < endedMs - 3 * periodMs; slotMs += periodMs) {
        const window = { fromMs: slotMs - marginMs, toMs: slotMs + startMs + marginMs }
        const there = totalWithin(present, window.fromMs, window.toMs) >= window.toMs - window.fromMs
        if (there && !tested.has(slotMs))
          faults.push(`${name}: probe ${probeId} has no result of its slot at ${iso(slotMs)}`)
      }
    }
  }
  return faults
}

/** Checks the gateway's record (a text reaches a phone once per round) and the stored notifications. */
function unmarkedDuplicates({ sms, pages, monitors }: History): string[] {
  const rounds = 1 + Math.max(0, ...monitors.map(({ policy }) => policy.repeat))
  const rang = sms.filter((one) => one.sent && !isRepeat(one))
  const byText = Map.groupBy(rang, ({ to, text }) => `${to}: ${text}`)
  const byPage = Map.groupBy(rang, ({ pageId }) => `page ${pageId}`)
  const placeOf = ({ incidentId, kind, step, round, to }: SeenNotification) =>
    `${incidentId} ${kind} ${step} ${round} ${to}`
  // A queued message that has become untrue is withdrawn, and written again once it is true.
  const isRewritten = (page: SeenNotification) =>
    page.state === 'cancelled' &&
    !sms.some(({ pageId, sent }) => sent && pageId === page.id) &&
    pages.some((other) => placeOf(other) === placeOf(page) && other.writtenMs > page.writtenMs)
  const byPlace = Map.groupBy(
    pages.filter((page) => !isRewritten(page)),
    placeOf,
  )
  const often = (groups: Map<string, readonly unknown[]>, allowed: number) =>
    [...groups].flatMap(([what, same]) => (same.length > allowed ? [`${what}: ${same.length} times`] : []))
  // Each round of a policy may repeat the text of an earlier one.
  const allowed = (what: string) => (/: (DOWN|UNSTABLE) /.test(what) ? rounds : 1)
  return [
    ...[...byText].flatMap(([what, same]) =>
      same.length > allowed(what) ? [`${what}: ${same.length} times`] : [],
    ),
    ...often(byPage, 1),
    ...often(byPlace, 1),
  ]
}

function lateSteps(history: History): string[] {
  return stepsOf(history)
    .filter(({ servedMs }) => servedMs > stepMsMax)
    .map(({ incident, step, round, dueMs, takenMs }) => {
      const taken = takenMs === null ? 'never taken' : `taken at ${iso(takenMs)}`
      return `${show(incident)}: step ${step} of round ${round} was due at ${iso(dueMs)} and ${taken}`
    })
}

export type Handover = { page: SeenNotification; atMs: number | null; servedMs: number }

/** From writing a notification to the first request at the gateway. */
export function handovers(history: History): Handover[] {
  const service = serviceTimes(history)
  const first = firstRequests(history.sms)
  return history.pages.flatMap((page) => {
    const atMs = first.get(page.id)?.atMs ?? null
    if (atMs === null && page.state === 'cancelled') return []
    return [{ page, atMs, servedMs: longestServed(service, dueMs(page, history), atMs ?? history.endedMs) }]
  })
}

/**
 * A recovery notification waits this long if the alert to the same phone is still in flight, so that it
 * cannot overtake the alert.
 */
const behindMsMax = 45_000
/** A coordinator gives up on a gateway sooner than this, and a killed one is replaced sooner. */
const onItsWayMsMax = 20_000

function dueMs({ kind, incidentId, to, writtenMs }: SeenNotification, { pages, sms }: History): number {
  if (kind !== 'resolved' && kind !== 'unconfirmed_resolved') return writtenMs
  const isOnItsWay = (trouble: SeenNotification): boolean => {
    const requests = sms.filter(({ pageId }) => pageId === trouble.id)
    return requests.length === 0 || requests.some(({ atMs }) => atMs > writtenMs - onItsWayMsMax)
  }
  const troubles = pages.filter(
    (notification) =>
      notification.incidentId === incidentId && notification.to === to && notification.kind !== kind,
  )
  return troubles.some((notification) => notification.writtenMs <= writtenMs && isOnItsWay(notification))
    ? writtenMs + behindMsMax
    : writtenMs
}

const firstRequests = (sms: readonly Sms[]): Map<string, Sms> => {
  const first = new Map<string, Sms>()
  for (const one of sms) if (!first.has(one.pageId)) first.set(one.pageId, one)
  return first
}

/** If a coordinator is killed between claiming and sending a notification, another claims it after 5 s. */
const takeoverMsMax = 5_000

function lateNotifications(history: History): string[] {
  return handovers(history)
    .filter(({ servedMs }) => servedMs > stepMsMax + takeoverMsMax)
    .map(({ page, atMs }) => {
      const handed = atMs === null ? `never handed over (${page.state})` : `handed over at ${iso(atMs)}`
      return `page ${page.id} (${page.kind} ${page.step}) was written at ${iso(page.writtenMs)} and ${handed}`
    })
}

const has = (incident: SeenIncident, ...types: string[]): boolean =>
  incident.events.some(({ type }) => types.includes(type))

/** By now all mail systems work and all processes run, so whatever is still open would stay open. */
function stuckIncidents({ incidents, pages, endedMs }: History): string[] {
  const open = incidents.filter(({ resolvedMs }) => resolvedMs === null)
  const waiting = pages.filter(
    ({ state, writtenMs }) => ['pending', 'sending'].includes(state) && writtenMs < endedMs - 60_000,
  )
  return [
    ...open.map((incident) => `${show(incident)} is open at the end`),
    ...waiting.map(({ id, state }) => `page ${id} is ${state} at the end`),
  ]
}

/** Each incident must cause an alert, unless it ended or was acknowledged before that was possible. */
function untoldIncidents(history: History): string[] {
  const { incidents, pages, sms } = history
  const service = serviceTimes(history)
  const tried = new Set(sms.map(({ pageId }) => pageId))
  const ofIncident = Map.groupBy(pages, ({ incidentId }) => incidentId)
  return incidents.flatMap((incident) => {
    if (has(incident, 'nobody_to_page', 'no_policy', 'page_suppressed_by_flapping', 'all_clear_waits'))
      return []
    // When many monitors cannot be evaluated, one notification covers them all. It belongs to another
    // incident, or to a fault.
    if (
      incident.kind === 'unconfirmed' &&
      has(incident, 'page_suppressed_by_blind_spell', 'explained_by_fault')
    )
      return []
    const toldMs = Math.max(incident.openedMs, heldUntilMs(incident.events))
    const told = (ofIncident.get(incident.id) ?? []).filter(
      ({ kind }) => kind === 'down' || kind === 'past' || kind === 'unconfirmed' || kind === 'blind',
    )
    if (told.some(({ id }) => tried.has(id))) return []
    const acknowledgedMs = incident.events.find(({ type }) => type === 'acknowledged')?.atMs
    const overMs = Math.min(
      incident.resolvedMs ?? Number.POSITIVE_INFINITY,
      acknowledgedMs ?? Number.POSITIVE_INFINITY,
      history.endedMs,
    )
    const overBefore =
      overMs < history.endedMs && longestServed(service, toldMs, overMs) <= stepMsMax + takeoverMsMax
    return overBefore
      ? []
      : [`${show(incident)}, opened at ${iso(incident.openedMs)}: ${told.length} pages, none handed over`]
  })
}

const recoveryOf: Readonly<Record<string, string>> = { down: 'resolved', unconfirmed: 'unconfirmed_resolved' }

/** Every phone that got the alert must get the recovery notification. */
function missingAllClears({ incidents, pages, sms, endedMs }: History): string[] {
  const rang = new Set(sms.filter(({ sent }) => sent).map(({ pageId }) => pageId))
  const ofIncident = Map.groupBy(pages, ({ incidentId }) => incidentId)
  return incidents.flatMap((incident) => {
    if (incident.resolvedMs === null) return []
    // One recovery notification covers a series of flaps, once the monitor is steady. The series includes
    // the incident before it, if that one's recovery was still waiting for the next update.
    const dueMs = incident.resolvedMs + updateEveryMs
    const onwards = incidents.filter(
      (one) => one.monitorId === incident.monitorId && one.openedMs >= incident.openedMs,
    )
    const series = onwards.some(({ flapping, openedMs }) => flapping && openedMs < dueMs)
      ? onwards
      : [incident]
    const mayWait = ({ flapping, resolvedMs }: SeenIncident) =>
      flapping && endedMs < (resolvedMs ?? endedMs) + steadyAfterMs + updateEveryMs
    if (series.some(mayWait)) return []
    const all = series.flatMap(({ id }) => ofIncident.get(id) ?? []).filter(({ id }) => rang.has(id))
    return all
      .filter(
        ({ kind, to }) =>
          kind in recoveryOf && !all.some((clear) => clear.kind === recoveryOf[kind] && clear.to === to),
      )
      .map(({ kind, to }) => `${show(incident)}: ${to} was paged (${kind}) but got no all-clear`)
  })
}

/** Mail must really have failed at some time between the first failing test and the opening. */
function falseIncidents({ incidents, monitors, outages }: History): string[] {
  const byId = new Map(monitors.map((monitor) => [monitor.id, monitor]))
  return incidents.flatMap((incident) => {
    const monitor = byId.get(incident.monitorId)
    const explained = (outages[monitor?.system ?? ''] ?? []).some((outage) =>
      overlaps(outage, incident.sinceMs, incident.openedMs),
    )
    if (explained || incident.kind !== 'down') return []
    return [`${show(incident)} of ${monitor?.name}, ${iso(incident.sinceMs)} to ${iso(incident.openedMs)}`]
  })
}

/**
 * Every outage that lasts long enough must be reported within the maximum time to alert. Only time in which
 * all necessary processes were running counts.
 */
function lateIncidents(history: History): string[] {
  const served = Object.values(history.probes)
    .map((lives) => union(readyTimes(lives, history.endedMs)))
    .reduce(intersect, serviceTimes(history))
  const ofMonitor = Map.groupBy(history.incidents, ({ monitorId }) => monitorId)
  return history.monitors.flatMap(({ id, name, system, boundMs }) =>
    (history.outages[system] ?? []).flatMap((outage) => {
      const dueMs = afterServed(served, outage.fromMs, boundMs)
      if (dueMs === null || dueMs > outage.toMs) return []
      const told = (ofMonitor.get(id) ?? []).some(
        ({ openedMs, resolvedMs, kind }) =>
          kind === 'down' && openedMs <= dueMs && (resolvedMs ?? dueMs) >= outage.fromMs,
      )
      return told
        ? []
        : [`${name}: the outage from ${iso(outage.fromMs)} to ${iso(outage.toMs)} was due at ${iso(dueMs)}`]
    }),
  )
}

/** The time at which `lengthMs` of service has accumulated since `sinceMs`, or null if it never does. */
function afterServed(served: readonly Interval[], sinceMs: number, lengthMs: number): number | null {
  let leftMs = lengthMs
  for (const { fromMs, toMs } of intersect(served, [{ fromMs: sinceMs, toMs: Number.POSITIVE_INFINITY }])) {
    if (toMs - fromMs >= leftMs) return fromMs + leftMs
    leftMs -= toMs - fromMs
  }
  return null
}

function hardlyServed(history: History): string[] {
  const share = servedShare(history)
  return share >= servedShareMin
    ? []
    : [`${Math.round(100 * share)} % of the time; at least ${100 * servedShareMin} % are needed`]
}
