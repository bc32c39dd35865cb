/** Parses a CSV file, or cells pasted from a spreadsheet, into rows with named cells. */
import { CsvError, parse } from 'csv-parse/sync'
import { MailscoutError } from '../../../common/errors.ts'
import { oneLine } from '../../../common/typed.ts'
import { type Cells, columnOf, isHeader } from '../../core/imports/columns.ts'
import { importRowsMax } from '../../core/imports/rows.ts'

/** `number` is the spreadsheet's row number. `surplus` means that it has cells beyond the last heading. */
export type TableRow = { number: number; cells: Cells; surplus: boolean }
export type Table = { rows: TableRow[]; ignored_columns: string[] }

const refusal = (message: string) => new MailscoutError('REQUEST_INVALID', message)

/** Excel saves "CSV" in the Windows code page, and "Unicode Text" in UTF-16. */
export function decodeTable(bytes: Buffer): string {
  if (['504b0304', 'd0cf11e0'].includes(bytes.toString('hex', 0, 4)))
    throw refusal('This is a workbook, not a CSV file: save it as CSV, or copy and paste its cells')
  const [first, second] = bytes
  if ((first === 0xff && second === 0xfe) || second === 0) return new TextDecoder('utf-16le').decode(bytes)
  if ((first === 0xfe && second === 0xff) || first === 0) return new TextDecoder('utf-16be').decode(bytes)
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes)
  } catch {
    return new TextDecoder('windows-1252').decode(bytes)
  }
}

const delimiters = ['\t', ';', ',', '|']
/** How many lines are searched for the header, which may follow a title and notes. */
const headerLinesMax = 30
const columnsMax = 200
/** Spreadsheets also save rows that are formatted but empty. */
const recordsMax = 20 * importRowsMax

export function readTable(text: string): Table {
  if (text.includes('\0')) throw refusal('This is not a text file: save the table as CSV')
  const lines = text.replace(/^\ufeff/, '').split(/\r\n|\r|\n/)
  const { line, delimiter } = findHeader(lines)
  // Start parsing at the header, so that an unclosed quote in a title cannot swallow it.
  const [headings = [], ...records] = parseRecords(lines.slice(line).join('\n'), delimiter, line)
  const columns = headings.map(columnOf)
  const twice = columns.findIndex((column, index) => column !== undefined && columns.indexOf(column) < index)
  if (twice >= 0) {
    const first = headings[columns.indexOf(columns[twice])]
    throw refusal(`The columns "${first}" and "${headings[twice]}" mean the same: rename or remove one`)
  }
  const rows = records.flatMap((record, index): TableRow[] => {
    if (record.every((cell) => cell === '') || isHeader(record)) return []
    const cells = columns.flatMap((column, position) =>
      column && record[position] ? [[column, record[position]]] : [],
    )
    const surplus = record.slice(headings.length).some((cell) => cell !== '')
    return [{ number: line + index + 2, cells: Object.fromEntries(cells), surplus }]
  })
  if (rows.length === 0) throw refusal('The table has no rows below its header')
  if (rows.length > importRowsMax || records.length >= recordsMax)
    throw refusal(`The table has more than ${importRowsMax} rows: split it into several imports`)
  const ignored = headings.filter((heading, position) => heading !== '' && columns[position] === undefined)
  return { rows, ignored_columns: ignored.map((heading) => heading.slice(0, 100).toWellFormed()) }
}

function findHeader(lines: readonly string[]): { line: number; delimiter: string } {
  for (const [line, text] of lines.slice(0, headerLinesMax).entries())
    for (const delimiter of delimiters) {
      const cells = text.split(delimiter, columnsMax + 1)
      if (!isHeader(cells)) continue
      if (cells.length > columnsMax) throw refusal(`The table has more than ${columnsMax} columns`)
      return { line, delimiter }
    }
  throw refusal(
    'No header row was found: the table needs a column named Customer, and one named Domain, Address or Host',
  )
}

function parseRecords(text: string, delimiter: string, rowsBefore: number): string[][] {
  try {
    const records = parse(text, {
      ...{ delimiter, record_delimiter: '\n', to: recordsMax + 1 },
      ...{ relax_column_count: true, relax_quotes: true, trim: true },
    })
    return records.map((record) => record.map(oneLine))
  } catch (error) {
    if (!(error instanceof CsvError)) throw error
    const row = rowsBefore + Number(error.records) + 1
    throw refusal(
      `Row ${row} has a quotation mark (") that does not enclose a whole cell: close or remove it`,
    )
  }
}
