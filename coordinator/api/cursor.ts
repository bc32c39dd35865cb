/** Cursors are opaque to callers: the last row's sort position in base64url. */

import { uuidPattern } from '../contract/schemas.ts'
import { fieldError } from '../manage/errors.ts'
import type { Paging } from '../store/db/listing.ts'
import type { ResultsBefore } from '../store/history/results.ts'
import type { WorstFirstCursor } from '../store/monitors/monitor-search.ts'

const limitDefault = 50

export type PageQuery = { limit?: number; cursor?: string }

export const pagingOf = (query: PageQuery): Paging => ({
  before: query.cursor === undefined ? undefined : readIdCursor(query.cursor),
  limit: limitOf(query),
})

export const limitOf = (query: PageQuery): number => query.limit ?? limitDefault

/** If there is a next page, `rows` has one row more than `limit`. The extra row is not returned. */
export function pageOf<Row extends { id: string }, View>(
  rows: readonly Row[],
  limit: number,
  view: (row: Row) => View,
  cursorOf: (row: Row) => string = (row) => writeIdCursor(row.id),
): { data: View[]; next_cursor: string | null } {
  const shown = rows.slice(0, limit)
  const last = shown.at(-1)
  return {
    data: shown.map(view),
    next_cursor: rows.length > limit && last !== undefined ? cursorOf(last) : null,
  }
}

const encode = (text: string): string => Buffer.from(text).toString('base64url')

export const writeIdCursor = (id: string): string => encode(`i ${id}`)
export const writeResultCursor = (row: ResultsBefore): string => encode(`r ${row.started_at} ${row.id}`)
export const writeWorstCursor = ({ place, id }: WorstFirstCursor): string => encode(`w ${place} ${id}`)

export const readIdCursor = (cursor: string): string => decode(cursor, 'i').id

export function readResultCursor(cursor: string): ResultsBefore {
  const { place, id } = decode(cursor, 'r', '\\d{1,13}')
  return { started_at: place, id }
}

export const readWorstCursor = (cursor: string): WorstFirstCursor => decode(cursor, 'w', '\\d{1,2}')

export const worstFirstPagingOf = (query: PageQuery) => ({
  after: query.cursor === undefined ? undefined : readWorstCursor(query.cursor),
  limit: limitOf(query),
})

/** The id at the end of a cursor, and the number before it if its kind has one. */
function decode(cursor: string, kind: string, number?: string): { place: number; id: string } {
  const between = number === undefined ? '()' : `(${number}) `
  const uuid = uuidPattern.replace(/^\^|\$$/g, '')
  const parts = new RegExp(`^${kind} ${between}(${uuid})$`).exec(Buffer.from(cursor, 'base64url').toString())
  if (parts === null)
    throw fieldError('cursor', 'is not from this list: send next_cursor unchanged, or leave it out')
  return { place: Number(parts[1]), id: parts[2] ?? '' }
}
