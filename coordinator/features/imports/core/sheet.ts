/** A sheet of a workbook, or a CSV file, as text. */
import { MailscoutError } from '../../../../common/errors.ts'
import { importRowsMax } from './rows.ts'

export type Sheet = {
  /** Null for CSV. */
  name: string | null
  rows: string[][]
  /** The targets of hyperlinks, by `ROW,COLUMN` counted from 0. */
  links?: Map<string, string>
  hiddenRows?: Set<number>
}

/** How many rows are searched for the header, which may follow a title and notes. */
export const headerRowsMax = 30
export const columnsMax = 200
/** Spreadsheets also save rows that are formatted but empty. */
export const sheetRowsMax = 20 * importRowsMax

/** Stands for a formula that was saved without its result. */
export const notCalculated = '#UNCALCULATED!'

export const refusal = (message: string) => new MailscoutError('REQUEST_INVALID', message)

export const shownCell = (text = ''): string => text.slice(0, 100).toWellFormed()
