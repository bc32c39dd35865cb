/** A reply that lands in the spam folder counts as a pass, but raises a warning. */
import type { TestResult } from '../../../common/wire/results.ts'
import { isPass } from '../evaluation/verdict.ts'

export type Filing = 'junk' | 'in_place'

/** Where the test's reply was filed, or null if there was none. */
export function filingOf({ outcome, detail }: Pick<TestResult, 'outcome' | 'detail'>): Filing | null {
  if (!isPass(outcome)) return null
  return detail.filed_as_junk === true ? 'junk' : 'in_place'
}

/** Addressed to the mail system's administrator, who may not know that its mail is treated as spam. */
export const spamFolderWarning = (returnAddress: string): string =>
  `replies reach ${returnAddress}, but land in the spam folder. Other recipients may also treat your ` +
  'mail as spam: check SPF, DKIM and DMARC for the sender, and whether the server is on a blocklist'

export const ownSpamFolderWarning =
  "test messages arrive, but land in the mailbox's spam folder. Check whether its filter treats other " +
  'mail so too, and allowlist the probes'
