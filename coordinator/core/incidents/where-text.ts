import type { Position } from './by-test.ts'
import { isDelivery, type PathStep } from './steps.ts'

export const stepNames: Record<PathStep, string> = {
  relay: 'Relay',
  dns: 'DNS',
  mx: 'MX',
  queue: 'Queue',
  mailbox: 'Mailbox',
  responder: 'Responder',
  reply: 'Reply',
  forward: 'Forward',
  imap: 'IMAP',
  pop3: 'POP3',
  submission: 'Submission',
}

const directions = { incoming: 'incoming mail', outgoing: 'outgoing mail', both: 'both directions' }

export const stepList = (steps: readonly PathStep[]): string =>
  new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(steps.map((step) => stepNames[step]))

/** `Queue (incoming mail)`. Null if it would add nothing to the monitor's name. */
export function whereText({ direction, suspects }: Position): string | null {
  if (direction === null) return suspects.some(isDelivery) ? stepList(suspects) : null
  return `${stepList(suspects)} (${directions[direction]})`
}
