/** When the monitors that a sign concerns are tested, so that their server is not flooded. */
import { minuteMs } from '../../../common/durations.ts'

/** `server`: where its tests go. `is_stuck`: that server seems to keep the mail that it accepts. */
export type Concerned = { customer_id: string; monitor_id: string; server: string; is_stuck: boolean }

/** With three locations, that is six messages a second. */
export const perMonitorMs = 500
/** A customer's monitors start together, so that one alert has them all. Postfix allows a client 50. */
export const turnMax = 25
/** Every test would stay in that queue. The others wait for their schedule. */
export const atStuckQueueMax = 25
/** Later than this, a scheduled test is as good. */
export const horizonMs = 10 * minuteMs
/** A turn that is later than this is dropped, because all overdue turns would start at once. */
export const lateMsMax = 30_000

/** Each customer's first turn, then each one's second, and so on. Small turns first, to reach many soon. */
function turnsOf(monitors: readonly Concerned[]): Concerned[][] {
  const turns = [...Map.groupBy(monitors, ({ customer_id }) => customer_id).values()].flatMap((own) => [
    ...Map.groupBy(own, (_, index) => Math.floor(index / turnMax)),
  ])
  return turns
    .toSorted(([a, some], [b, others]) => a - b || some.length - others.length)
    .map(([, turn]) => turn)
}

/** `busyUntilMs`: by server, when the turns that are waiting there will be over. */
export function paceTests(
  monitors: readonly Concerned[],
  busyUntilMs: ReadonlyMap<string, number>,
  nowMs: number,
) {
  const paced: (Concerned & { due_ms: number })[] = []
  for (const [server, all] of Map.groupBy(monitors, (one) => one.server)) {
    let due_ms = Math.max(nowMs, busyUntilMs.get(server) ?? 0)
    let room = atStuckQueueMax
    for (const turn of turnsOf(all)) {
      if (due_ms > nowMs + horizonMs) break
      const stuck = turn.filter(({ is_stuck }) => is_stuck).slice(0, room)
      room -= stuck.length
      const wanted = [...turn.filter(({ is_stuck }) => !is_stuck), ...stuck]
      paced.push(...wanted.map((one) => ({ ...one, due_ms })))
      due_ms += wanted.length * perMonitorMs
    }
  }
  return paced
}
