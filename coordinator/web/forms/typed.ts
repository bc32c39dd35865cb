/** Between a value and the text in its field. What cannot be read stays text, which the schema refuses. */
import { fromShown, shownDate } from '../words/time.ts'

export type Notation = { write(value: never): string; read(text: string): unknown }

const units = { d: 86_400, h: 3600, min: 60, s: 1 }
const durationPart =
  /(\d+(?:[.,]\d{1,2})?)\s*(d(?:ays?)?|h(?:ours?|rs?)?|m(?:in(?:ute)?s?)?|s(?:ec(?:ond)?s?)?)(?![a-z])/g

export const duration = {
  write(totalS: number): string {
    let leftS = totalS
    const parts = Object.entries(units).flatMap(([unit, lengthS]) => {
      const count = Math.floor(leftS / lengthS)
      leftS %= lengthS
      return count === 0 ? [] : `${count} ${unit}`
    })
    return parts.join(' ') || '0 s'
  },
  /** A number needs its unit: whoever types 20 may mean minutes. */
  read(typed: string): number | string {
    const text = typed.normalize('NFKC').toLowerCase().trim()
    if (text === '0') return 0
    if (text.replace(durationPart, '').trim() !== '') return typed
    const lengthOf = (word: string) => Object.entries(units).find(([unit]) => unit[0] === word[0])?.[1] ?? 0
    const parts = [...text.matchAll(durationPart)].map(
      ([, count = '', word = '']) => Number(count.replace(',', '.')) * lengthOf(word),
    )
    return Math.round(parts.reduce((sum, part) => sum + part, 0))
  },
}

export const count: Notation = {
  write: String,
  read(typed) {
    const text = typed.normalize('NFKC').trim()
    return /^(\d+|\d{1,3}([ ,.']\d{3})+)$/.test(text) ? Number(text.replace(/\D/g, '')) : typed
  },
}

/** As `datetime-local` has it, in the zone that the page shows. */
export const dateAndTime: Notation = {
  write: (time: string) => shownDate(Date.parse(time)).toJSON()?.slice(0, 16) ?? '',
  read: (text) => new Date(fromShown(text)).toJSON() ?? text,
}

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
