/** How long the product may hold a page on purpose, before it counts as late. */
import type { History, SeenPage } from './history.ts'

/**
 * An all-clear waits this long if the alarm was still on its way to the same phone: otherwise it could
 * overtake the alarm.
 */
const behindMsMax = 45_000
/** A coordinator gives up on a gateway sooner than this, and a killed one is replaced sooner. */
const onItsWayMsMax = 20_000

export function dueMs(page: SeenPage, history: History): number {
  const [{ kind, incidentId, to, writtenMs }, { pages, sms }] = [page, history]
  if (kind === 'down') return afterEarlierAlarm(page, history)
  if (kind !== 'resolved' && kind !== 'unconfirmed_resolved') return writtenMs
  const isOnItsWay = (trouble: SeenPage): boolean => {
    const requests = sms.filter(({ pageId }) => pageId === trouble.id)
    return requests.length === 0 || requests.some(({ atMs }) => atMs > writtenMs - onItsWayMsMax)
  }
  const troubles = pages.filter((one) => one.incidentId === incidentId && one.to === to && one.kind !== kind)
  return troubles.some((one) => one.writtenMs <= writtenMs && isOnItsWay(one))
    ? writtenMs + behindMsMax
    : writtenMs
}

/** Alarms about one server are gathered into summaries (coordinator/core/alerts/summary.ts). */
const gatherMs = { afterAlarm: 2 * 60_000, afterSummary: 5 * 60_000 }

/** A phone belongs to one monitor, so all of its alarms are about the same server. */
function afterEarlierAlarm({ incidentId, to, writtenMs }: SeenPage, history: History): number {
  const earlier = history.pages.filter(
    (one) =>
      one.kind === 'down' && one.to === to && one.incidentId !== incidentId && one.writtenMs < writtenMs,
  )
  const ends = earlier.flatMap((one) => {
    const sentMs = history.sms.findLast(({ pageId }) => pageId === one.id)?.atMs
    if (sentMs === undefined) return []
    const wasHeld = afterEarlierAlarm(one, history) > one.writtenMs
    return [sentMs + (wasHeld ? gatherMs.afterSummary : gatherMs.afterAlarm)]
  })
  return Math.max(writtenMs, ...ends)
}
