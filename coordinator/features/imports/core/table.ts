/** Turns the rows below the header into named cells. */
import { type Cells, type Column, columnLetter } from './columns.ts'
import { columnOf, namesEnough } from './headings.ts'
import { columnTitle, examplesOf, type Layout, layoutProblem } from './layout.ts'
import { importRowsMax } from './rows.ts'
import { notCalculated, refusal, sheetRowsMax } from './sheet.ts'

/** `number` is the spreadsheet's row number. */
export type TableRow = { number: number; cells: Cells; error: string | null; isHidden: boolean }
/** `optional`: contact columns under other headings than ours, whose contents were not written for us. */
export type Table = { rows: TableRow[]; ignored_columns: string[]; optional: Column[] }

const formulaError = /^#(?:N\/[AD]|NV|[\p{Lu}/\d]+[!?])$/u

export function readTable(layout: Layout): Table {
  const { sheet, headerRow, headings, fields } = layout
  const problem = layoutProblem(layout)
  if (problem !== null) throw refusal(problem)
  const optional = fields.flatMap((field, index) =>
    field?.startsWith('contact') && columnOf(headings[index] ?? '') !== field ? [field] : [],
  )
  const isHeader = (cells: string[]) =>
    namesEnough(cells.map(columnOf)) || cells.every((cell, index) => cell === headings[index])
  const rows = sheet.rows.flatMap((cells, index) =>
    index < headerRow || cells.every((cell) => cell === '') || isHeader(cells)
      ? []
      : [readRow(layout, index, optional)],
  )
  if (rows.length > importRowsMax || sheet.rows.length > sheetRowsMax)
    throw refusal(`The table has more than ${importRowsMax} rows: split it into several imports`)
  if (rows.length === 0) throw refusal('The table has no rows below its header')
  const ignored_columns = fields.flatMap((field, index) =>
    field === null && (headings[index] || examplesOf(layout, index).length > 0)
      ? columnTitle(layout, index)
      : [],
  )
  return { rows, ignored_columns, optional }
}

function readRow({ sheet, fields }: Layout, row: number, optional: readonly Column[]): TableRow {
  const texts = sheet.rows[row] ?? []
  const cells: Cells = {}
  let error = texts.slice(fields.length).some(Boolean)
    ? 'The row has more cells than the header: put quotes around such a cell.'
    : null
  for (const [index, field] of fields.entries()) {
    const text = texts[index]
    if (field === null || !text) continue
    const cell = `The formula in ${columnLetter(index)}${row + 1}`
    if (text === notCalculated) error ??= `${cell} has no saved result: open the workbook and save it again.`
    else if (formulaError.test(text) && !optional.includes(field)) error ??= `${cell} gives ${text}.`
    // The text of a link wins, unless it is a label like "Website": editing a cell keeps its old target.
    const isLabel = ['domain', 'address', 'contact_email'].includes(field) && !text.includes('.')
    cells[field] = (isLabel && sheet.links?.get(`${row},${index}`)) || text
  }
  return { number: row + 1, cells, error, isHidden: sheet.hiddenRows?.has(row) ?? false }
}
