/** Mail that comes back, but is filed as junk: a pass, and a notice. */
import type { TestResult } from '../../../common/wire/results.ts'
import { isPass } from '../evaluation/verdict.ts'

export type Filing = 'junk' | 'in_place'

/** How the returned mail of a test was filed; null: none came back. */
export function filingOf({ outcome, detail }: Pick<TestResult, 'outcome' | 'detail'>): Filing | null {
  if (!isPass(outcome)) return null
  return detail.filed_as_junk === true ? 'junk' : 'in_place'
}

/** Whoever reads it runs the mail system, and may not know that anybody takes its mail for junk. */
export const junkNotice = (returnAddress: string): string =>
  `replies reach ${returnAddress}, but land in the spam folder. Other recipients may also treat your ` +
  'mail as spam: check SPF, DKIM and DMARC for the sender, and whether the server is on a blocklist'
