/** Reads the visible sheets of an .xlsx workbook, and names the formats that are mistaken for one. */
import type { Cell, CellValue, Sheet as Worksheet } from 'hucre'
import { errorMessage, isMailscoutError, MailscoutError } from '../../../../common/errors.ts'
import { oneLine } from '../../../../common/typed.ts'
import { columnsMax, notCalculated, refusal, type Sheet, sheetRowsMax } from '../core/sheet.ts'
import { repairXml } from './repair-workbook.ts'

export const unpackedBytesMax = 16 * 2 ** 20

const zipSignature = '504b0304'
const compoundSignature = 'd0cf11e0'
const signatureOf = (bytes: Buffer): string => bytes.toString('hex', 0, 4)
export const isWorkbook = (bytes: Buffer): boolean =>
  [zipSignature, compoundSignature].includes(signatureOf(bytes))

const otherFormat = (what: string) => refusal(`This is ${what}: save the table as .xlsx or CSV`)
/** By a file that only they contain. */
const otherArchives = {
  'content.xml': 'an OpenDocument file (.ods)',
  'xl/workbook.bin': 'a binary workbook (.xlsb)',
  'Index/Document.iwa': 'an Apple Numbers file',
  'word/document.xml': 'a Word document',
}

export async function readWorkbook(bytes: Buffer): Promise<Sheet[]> {
  if (signatureOf(bytes) === compoundSignature)
    throw bytes.includes(Buffer.from('EncryptedPackage', 'utf16le'))
      ? refusal('The workbook is encrypted: save a copy without a password or sensitivity label')
      : otherFormat('an Excel 97-2003 workbook (.xls)')
  const { readXlsx } = await import('hucre/xlsx')
  try {
    const { sheets } = await readXlsx(await unpack(bytes), {
      sheets: ({ hidden, veryHidden }) => !hidden && !veryHidden,
      readStyles: true,
    })
    return sheets.map(asText).filter(({ rows }) => rows.length > 0)
  } catch (error) {
    if (isMailscoutError(error)) throw error
    const [cause] = errorMessage(error).slice(0, 200).split('. ')
    throw refusal(`The workbook cannot be read (${cause}): copy the table into a new one, or save it as CSV`)
  }
}

/**
 * Returns the archive repaired, and uncompressed because the reader limits each file but not their sum.
 * fflate keeps no more than a file's declared size, so a false declaration does not get past the limit.
 */
async function unpack(bytes: Buffer): Promise<Uint8Array> {
  const { unzipSync, zipSync } = await import('fflate')
  let total = 0
  const files = unzipSync(bytes, {
    filter({ size, originalSize }) {
      total += Math.max(size, originalSize)
      if (total <= unpackedBytesMax) return true
      throw new MailscoutError(
        'BODY_TOO_LARGE',
        `The workbook unpacks to more than ${unpackedBytesMax / 2 ** 20} MiB: copy the table into a new one`,
      )
    },
  })
  for (const [path, format] of Object.entries(otherArchives)) if (path in files) throw otherFormat(format)
  if (!('[Content_Types].xml' in files)) throw otherFormat('a ZIP archive, not a workbook')
  for (const [path, file] of Object.entries(files))
    if (/\.(xml|rels)$/i.test(path)) files[path] = repairXml(file)
  return zipSync(files, { level: 0 })
}

function asText({ name, rows: values, cells, merges = [], rowDefs }: Worksheet): Sheet {
  const links = new Map<string, string>()
  for (const [place, cell] of cells ?? []) {
    const [row = 0, column = 0] = place.split(',').map(Number)
    if (values[row] && cell.formula !== undefined) values[row][column] ??= notCalculated
    const target = cell.hyperlink?.target ?? /^HYPERLINK\("([^"]+)"[,)]/i.exec(cell.formula ?? '')?.[1]
    if (target) links.set(place, textOf(target.replace(/^mailto:([^?]*).*/i, '$1')))
  }
  // Formatting alone makes cells exist. One row or column beyond a limit is enough to refuse the sheet.
  const isFilled = (value: CellValue) => value !== null && value !== ''
  const height =
    Math.min(
      values.findLastIndex((row) => row.some(isFilled)),
      sheetRowsMax,
    ) + 1
  const rows = values
    .slice(0, height)
    .map((row, index) =>
      row
        .slice(0, Math.min(row.findLastIndex(isFilled), columnsMax) + 1)
        .map((value, column) => textOf(value, cells?.get(`${index},${column}`))),
    )
  // A customer's name is often merged across the rows of its domains.
  for (const { startRow, endRow, startCol } of merges) {
    const text = rows[startRow]?.[startCol]
    if (!text) continue
    for (const row of rows.slice(startRow + 1, endRow + 1).filter(({ length }) => length > 0)) {
      while (row.length < startCol) row.push('')
      row[startCol] = text
    }
  }
  const hiddenRows = new Set([...(rowDefs ?? [])].flatMap(([index, { hidden }]) => (hidden ? index : [])))
  return { name: textOf(name), rows, links, hiddenRows }
}

function textOf(value: CellValue, cell?: Cell): string {
  // Zero is what a look-up of an empty cell gives, and what some programs save instead of calculating.
  if (value === 0 && cell?.formula !== undefined) return ''
  if (value instanceof Date) return value.toJSON()?.slice(0, 10) ?? ''
  // A phone number that is stored as a number has its plus only in its format, such as +0 or "+49 "0.
  const format = typeof value === 'number' ? cell?.style?.numFmt?.replaceAll('\\', '') : undefined
  const [, quoted, plain] = /^"(\+[\d ]*)"|^(\+[1-9]*)/.exec(format ?? '') ?? []
  return oneLine(`${quoted ?? plain ?? ''}${value ?? ''}`.replaceAll('\0', '').toWellFormed())
}
