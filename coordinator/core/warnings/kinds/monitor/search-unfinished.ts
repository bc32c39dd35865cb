/** A mailbox check cannot tell whether its messages are lost. The operator's mailboxes have their faults. */
import { arrivalOf } from '../../../../../common/monitor-types/kinds.ts'
import type { TestOutcome } from '../../evidence.ts'
import { type Kind, seenNow } from '../../kind.ts'

const isUnfinished = ({ detail }: TestOutcome): boolean => detail.reason_code === 'search_unfinished'

export const searchUnfinished: Kind<object> = {
  title: 'Mailbox cannot be searched',
  observe({ settings, tests, mail_arrives, now_ms }) {
    // The monitor stays up during a flood that passes.
    if (settings === undefined || arrivalOf(settings.kind) !== 'mailbox' || mail_arrives) return []
    return tests.length > 0 && tests.every(isUnfinished) ? [seenNow({}, now_ms)] : []
  },
  isOver: (_, { tests }) => tests.some(({ outcome }) => outcome !== 'not_run'),
  brief: () => ({
    forms: ['mail missing, mailbox not searchable'],
    notes: ['No alerts meanwhile', 'Check its spam folders'],
  }),
  describe: () =>
    'Test messages are missing, but not all folders could be searched, so no alert is sent. Check that the ' +
    "mailbox's spam folders can be opened, and empty them if they are flooded",
  isSuggestedBy: isUnfinished,
  isSevere: () => true,
  isSummarized: true,
}
