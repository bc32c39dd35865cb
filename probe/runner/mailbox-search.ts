/** Which IMAP mailboxes a test waits for, and their search (last-search.ts). */
import type { Forwards } from '../forwards/forwards.ts'
import type { RoundTripRules } from './round-trip-state.ts'
import type { Runner } from './runner.ts'
import {
  isMailboxControl,
  isMailboxOrder,
  isMailOrder,
  type RunningTest,
  type TestOrder,
} from './test-order.ts'

export type MailboxSearch = {
  rulesFor(order: TestOrder, rules: RoundTripRules): Pick<RoundTripRules, 'searchAfterMs'>
  /** Whether the search was finished. Never rejects. */
  search(test: RunningTest): Promise<boolean>
}

type Parts = {
  forwards: Pick<Forwards, 'search'>
  runner: Pick<Runner, 'hasSearched'>
  hasImapInbox: () => boolean
  searchInbox: (() => Promise<boolean>) | undefined
}

const beforeOverdueMsMax = 10_000
/** Failed forwards wait for the control message, and do not count if it takes long. */
const afterControlMs = 2000

export function createMailboxSearch({ forwards, runner, hasImapInbox, searchInbox }: Parts): MailboxSearch {
  return {
    rulesFor(order, { slowMs, followUp, forwarded, inMailbox }) {
      if (isMailboxControl(order)) return { searchAfterMs: afterControlMs }
      const canSearch = forwarded || hasImapInbox() || (inMailbox && runner.hasSearched)
      if (!isMailOrder(order) || !canSearch) return {}
      const overdueMs = Math.min(slowMs, (followUp?.overdueS ?? Number.POSITIVE_INFINITY) * 1000)
      return { searchAfterMs: overdueMs - Math.min(beforeOverdueMsMax, overdueMs / 2) }
    },

    async search({ order, state: { course, found, echo } }) {
      if (course.forwarded || isMailboxControl(order)) return await forwards.search()
      if (isMailboxOrder(order)) {
        // It polls the customer's mailbox by itself.
        if (found === undefined && runner.hasSearched?.(order) === false) return false
        if (!course.bothWays || echo !== null) return true
      }
      return !hasImapInbox() || ((await searchInbox?.()) ?? true)
    },
  }
}
