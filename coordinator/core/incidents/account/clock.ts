/** The times of one account. Each names its zone, and its day unless that is the day of the account. */
import { exactTime } from '../../notifications/short-time.ts'

export type Clock = ReturnType<typeof clockFor>

export function clockFor(startMs: number, timeZone: string) {
  const { day } = exactTime(startMs, timeZone)
  const at = (ms: number): string => {
    const parts = exactTime(ms, timeZone)
    return `${parts.time} ${parts.zone}${parts.day === day ? '' : ` on ${parts.day}`}`
  }
  const between = (fromMs: number, toMs: number): string => {
    const from = exactTime(fromMs, timeZone)
    const to = exactTime(toMs, timeZone)
    if (from.day !== to.day) return `between ${from.time} ${from.zone} on ${from.day} and ${at(toMs)}`
    if (from.zone !== to.zone) return `between ${from.time} ${from.zone} and ${at(toMs)}`
    return from.time === to.time ? `at ${at(toMs)}` : `between ${from.time} and ${at(toMs)}`
  }
  return { day, at, between }
}
