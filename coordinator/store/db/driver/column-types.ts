/** Converts times, int8 and dates between PostgreSQL and JavaScript. */
import { isoTime } from '../../../../common/durations.ts'

/** The object identifiers of PostgreSQL's own types (pg_type.dat) never change. */
export const columnTypes = {
  time: { to: 1184, from: [1184], serialize: serializeTime, parse: parseTime },
  int8: { to: 20, from: [20], serialize: (value: number | bigint) => value.toString(), parse: parseInt8 },
  dateText: {
    to: 1082,
    from: [1082, 1114],
    serialize: (value: string) => value,
    parse: (text: string) => text,
  },
}

function serializeTime(ms: number): string {
  if (ms === Number.POSITIVE_INFINITY) return 'infinity'
  if (ms === Number.NEGATIVE_INFINITY) return '-infinity'
  if (typeof ms !== 'number' || Number.isNaN(ms))
    throw new TypeError(`A time is a number of ms since the epoch, not ${String(ms)}`)
  return isoTime(ms)
}

/** Parses `2026-11-23 20:20:11.123456+00`, the only format under DateStyle ISO and TimeZone UTC. */
function parseTime(text: string): number {
  if (text === 'infinity') return Number.POSITIVE_INFINITY
  if (text === '-infinity') return Number.NEGATIVE_INFINITY
  const ms = Date.parse(text.replace(' ', 'T').replace(/\+00$/, 'Z'))
  if (Number.isNaN(ms)) throw new RangeError(`PostgreSQL gave a time that cannot be read: ${text}`)
  return ms
}

function parseInt8(text: string): number {
  const value = Number(text)
  if (!Number.isSafeInteger(value)) throw new RangeError(`PostgreSQL gave an int8 beyond 2^53: ${text}`)
  return value
}
