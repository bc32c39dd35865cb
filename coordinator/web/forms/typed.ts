/** Converts between values and input text. Unparsable text stays a string, which the schema rejects. */

import { isoTime } from '../../../common/durations.ts'
import { readAsn, readDuration, unitSeconds } from '../../contract/typed-numbers.ts'
import { instantOf, offsetMs } from '../../core/time/local-time.ts'
import { fromShown, shownDate } from '../text/time.ts'

export type Notation = { write(value: never): string; read(text: string): unknown }

export const duration = {
  write(totalS: number): string {
    let leftS = totalS
    const parts = Object.entries(unitSeconds).flatMap(([unit, lengthS]) => {
      const count = Math.floor(leftS / lengthS)
      leftS %= lengthS
      return count === 0 ? [] : `${count} ${unit}`
    })
    return parts.join(' ') || '0 s'
  },
  read: readDuration,
}

export const count: Notation = {
  write: String,
  read(typed) {
    const text = typed.normalize('NFKC').trim()
    return /^(\d+|[1-9]\d{0,2}([ ,.'])\d{3}(\2\d{3})*)$/.test(text) ? Number(text.replace(/\D/g, '')) : typed
  },
}

export const asn: Notation = {
  write: String,
  read(typed) {
    const number = readAsn(typed)
    return typeof number === 'number' ? number : count.read(typed)
  },
}

/** The `datetime-local` format, in the time zone that the page shows. */
export const dateAndTime: Notation = {
  write: (time: string) => shownDate(Date.parse(time)).toJSON()?.slice(0, 16) ?? '',
  read: (text) => new Date(fromShown(text)).toJSON() ?? text,
}

export const dateAndTimeIn = (zone: string): Notation => ({
  write(time: string) {
    const timeMs = Date.parse(time)
    return Number.isNaN(timeMs) ? '' : isoTime(timeMs + offsetMs(zone, timeMs)).slice(0, 16)
  },
  read(text) {
    const wallMs = Date.parse(`${text}Z`)
    return Number.isNaN(wallMs) ? text : isoTime(instantOf(zone, wallMs, 0))
  },
})

export const plain: Notation = { write: String, read: (text) => text }

export const jsonObject = {
  write: (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value, null, 2)),
  read(typed: string): object | string {
    try {
      const value: unknown = JSON.parse(typed)
      return typeof value === 'object' && value !== null && !Array.isArray(value) ? value : typed
    } catch {
      return typed
    }
  },
}
