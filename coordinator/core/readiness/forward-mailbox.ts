/** The mailbox for forwarded test messages. The list has this item only while a monitor needs it. */
import {
  forwardMailboxFailing,
  forwardMailboxProblem,
  readersOf,
} from '../warnings/kinds/installation/forward-mailbox.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, step } from './item.ts'

const id = 'forward_mailbox'
const title = 'Forward mailbox'

export function forwardMailbox({ probes, lacks_forward_mailbox }: ReadinessFacts): ReadinessItem | null {
  if (lacks_forward_mailbox)
    return item(id, title, 'failing', 'There is none, but a monitor of the type Forward needs it.', {
      consequence: 'Such monitors are not tested.',
      steps: [step('Set one up under Settings > Forward mailbox.')],
    })
  if (readersOf(probes).length === 0) return null
  const problem = forwardMailboxProblem(probes)
  if (problem === null) return item(id, title, 'ok', 'No probe reports a problem with it.')
  return item(id, title, 'failing', problem, {
    consequence: 'A customer whose forwards are missing gets no DOWN.',
    steps: [step(forwardMailboxFailing.advice)],
  })
}
