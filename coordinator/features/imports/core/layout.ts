/** Finds the table in a file: its sheet, its header row and the meaning of each column. */
import { nameKey } from '../../configuration/core/entries.ts'
import { type Column, columnLetter, columnNames } from './columns.ts'
import { columnOf, guessColumns, namesEnough, namesSubject } from './headings.ts'
import { columnsMax, headerRowsMax, refusal, type Sheet, shownCell } from './sheet.ts'

/** What the user has decided. The rest is guessed. */
export type Choice = { sheet?: string; header_row?: number; columns?: string }

type Fields = (Column | null)[]
/** `headerRow` counts from 1, and is 0 without a header. */
export type Layout = { sheet: Sheet; headerRow: number; headings: string[]; fields: Fields }

const domainLike = /^(?:https?:\/\/)?[\p{L}\p{N}.-]+\.\p{L}{2,}\.?(?:\/\S*)?$/u
const addressLike = /^[^\s@]+@[^\s@]+$/
const filled = (cells: readonly string[]): number => cells.filter((cell) => cell !== '').length

/** The index of the first row with enough known headings, or -1. */
export function knownHeader(rows: readonly string[][]): number {
  const top = rows.slice(0, headerRowsMax).map((cells) => cells.slice(0, columnsMax + 1))
  const documented = top.findIndex((cells) => namesEnough(cells.map(columnOf)))
  return documented >= 0 ? documented : top.findIndex((cells) => namesEnough(guessColumns(cells)))
}

/** Without known headings, the header is the fullest row above the first domain or address. */
function findHeaderRow(rows: readonly string[][]): number {
  const known = knownHeader(rows)
  if (known >= 0) return known + 1
  const top = rows.slice(0, headerRowsMax)
  const data = top.findIndex(
    (cells) => filled(cells) > 1 && cells.some((cell) => domainLike.test(cell) || addressLike.test(cell)),
  )
  const counts = (data < 0 ? top : top.slice(0, data)).map(filled)
  return counts.indexOf(Math.max(1, ...counts)) + 1
}

export function findLayout(sheets: readonly Sheet[], choice: Choice): Layout {
  const sheet = chooseSheet(sheets, choice.sheet)
  const headerRow = choice.header_row ?? findHeaderRow(sheet.rows)
  const header = sheet.rows[headerRow - 1]
  const body = sheet.rows.slice(headerRow).filter((cells) => filled(cells) > 0)
  // In CSV, cells beyond the header are a quoting mistake. In a workbook, their column lacks a heading.
  const measured = header && header.length > 1 && sheet.name === null ? [header] : [header ?? [], ...body]
  const width = measured.reduce((most, { length }) => Math.max(most, length), 0)
  if (width > columnsMax) throw refusal(`The table has more than ${columnsMax} columns`)
  const headings = Array.from({ length: width }, (_, index) => header?.[index] ?? '')
  const fields =
    choice.columns === undefined ? guessFields(headings, body) : readFields(choice.columns, width)
  return { sheet, headerRow, headings, fields }
}

function chooseSheet(sheets: readonly Sheet[], wanted: string | undefined): Sheet {
  const [longest] = sheets.toSorted((a, b) => b.rows.length - a.rows.length)
  if (longest === undefined) throw refusal('The workbook has no visible sheet with cells')
  if (wanted === undefined) return sheets.find(({ rows }) => knownHeader(rows.slice(0, -1)) >= 0) ?? longest
  const named = sheets.find(({ name }) => nameKey(name ?? '') === nameKey(wanted))
  if (named === undefined) throw refusal(`The file has no visible sheet named "${wanted}", or it is empty`)
  return named
}

function guessFields(headings: readonly string[], body: readonly string[][]): Fields {
  const fields = guessColumns(headings)
  for (const [field, pattern] of [
    ['domain', domainLike],
    ['address', addressLike],
  ] as const) {
    if (namesSubject(fields)) break
    const fits = (index: number) => body.filter((cells) => pattern.test(cells[index] ?? '')).length
    const position = fields.findIndex((known, index) => known !== 'customer' && 2 * fits(index) > body.length)
    if (position >= 0) fields[position] = field
  }
  // An "Email address" that no row needs for its monitors is somebody's to alert.
  const address = fields.indexOf('address')
  const isSpare =
    !fields.includes('types') &&
    body.every((cells) => cells[fields.indexOf('domain')] || cells[fields.indexOf('host')])
  if (isSpare && /mail/i.test(headings[address] ?? '') && !fields.includes('contact_email'))
    fields[address] = 'contact_email'
  return fields
}

function readFields(list: string, width: number): Fields {
  const fields = list.split(',').map((name) => {
    const field = columnOf(name)
    if (field !== null || name.trim() === '') return field
    throw refusal(`"${shownCell(name)}" is not a field: leave it empty, or use ${columnNames.join(', ')}`)
  })
  if (fields.slice(width).some(Boolean))
    throw refusal(`More columns are mapped than the ${width} of the table`)
  return Array.from({ length: width }, (_, index) => fields[index] ?? null)
}

export const columnTitle = ({ headings }: Layout, index: number): string =>
  shownCell(headings[index]) || `Column ${columnLetter(index)}`

/** Why the rows cannot be read with this layout, or null. */
export function layoutProblem(layout: Layout): string | null {
  const { fields, headerRow } = layout
  const twice = fields.findIndex((field, index) => field !== null && fields.indexOf(field) < index)
  if (twice >= 0) {
    const [first, second] = [fields.indexOf(fields[twice] ?? null), twice].map((at) =>
      columnTitle(layout, at),
    )
    return `The columns "${first}" and "${second}" mean the same: ignore, rename or remove one`
  }
  if (namesEnough(fields)) return null
  const missing = fields.includes('customer') ? 'domain, address or host' : 'customer'
  const cause =
    headerRow === 0 ? 'No header row was found' : `No heading in row ${headerRow} names the ${missing}`
  return `${cause}: map the columns, or name them Customer and Domain`
}

export const examplesOf = ({ sheet, headerRow }: Layout, index: number): string[] =>
  sheet.rows
    .values()
    .drop(headerRow)
    .map((cells) => shownCell(cells[index]))
    .filter(Boolean)
    .take(3)
    .toArray()
