/** Parses a CSV file, or cells pasted from a spreadsheet. */
import { CsvError, parse } from 'csv-parse/sync'
import { decodeText } from '../../../../common/encoding.ts'
import { errorMessage } from '../../../../common/errors.ts'
import { oneLine } from '../../../../common/typed.ts'
import { knownHeader } from '../core/layout.ts'
import { columnsMax, headerRowsMax, refusal, type Sheet, sheetRowsMax } from '../core/sheet.ts'

/** The manual's encodings: jschardet's names, and those of the Encoding Standard. */
const charsets: Record<string, string> = {
  'utf-8': 'utf-8',
  'utf-16-le': 'utf-16le',
  'utf-16-be': 'utf-16be',
  cp1252: 'windows-1252',
}

/** Excel saves "CSV" in the Windows code page, and "Unicode Text" in UTF-16. */
export async function decodeTable(bytes: Buffer): Promise<string> {
  const { chardet } = await import('jschardet')
  // Without the empty lines, a table that begins with "BMW" or "OTTO" counts as an image or a font.
  const sample = Buffer.concat([Buffer.from('\n\n'), bytes])
  const { encoding } = chardet.detect(sample, {
    includeEncodings: Object.keys(charsets),
    noMatchEncoding: 'utf-8',
    compatNames: false,
    maxBytes: sample.length,
  })
  try {
    return decodeText(bytes, charsets[encoding ?? 'utf-8'])
  } catch (error) {
    throw refusal(encoding === null ? notText : `The file ${errorMessage(error)}`)
  }
}

const notText = 'This is not a text file: save the table as .xlsx or CSV'
const delimiters = ['\t', ';', ',', '|']

export function readCsv(text: string): Sheet {
  if (text.trim() === '') throw refusal('The file is empty')
  if (text.includes('\0')) throw refusal(notText)
  if (/^\s*<(?:\?xml|!doctype|html|table)/i.test(text))
    throw refusal('This is an HTML or XML file: save the table as .xlsx or CSV')
  const lines = text.replace(/^\ufeff/, '').split(/\r\n|\r|\n/)
  const top = lines.slice(0, headerRowsMax)
  const readings = delimiters.map((delimiter) => {
    const rows = top.map((line) => line.split(delimiter, columnsMax + 1).map(oneLine))
    return {
      delimiter,
      rows,
      header: knownHeader(rows),
      split: rows.filter(({ length }) => length > 1).length,
    }
  })
  const { delimiter, rows, header } =
    readings.find(({ header }) => header >= 0) ??
    readings.reduce((best, one) => (one.split > best.split ? one : best))
  // Start parsing at the header, so that an unclosed quote in a title cannot swallow it.
  const start = Math.max(0, header)
  return {
    name: null,
    rows: [...rows.slice(0, start), ...parseRecords(lines.slice(start).join('\n'), delimiter, start)],
  }
}

function parseRecords(text: string, delimiter: string, rowsBefore: number): string[][] {
  try {
    const records = parse(text, {
      delimiter,
      record_delimiter: '\n',
      to: sheetRowsMax + 1,
      relax_column_count: true,
      relax_quotes: true,
      trim: true,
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
