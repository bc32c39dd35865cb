/** Which steps of the mail's path a monitor tests, and at which of them a test may have failed. Pure. */
import { ipAddressPattern } from '../../core/evaluation/contradiction.ts'
import type { Monitor, Result } from '../api/resources.ts'

export const deliverySteps = ['DNS', 'MX', 'Mailbox', 'Responder', 'Reply'] as const
export const accessSteps = ['IMAP', 'POP3', 'Submission'] as const
export type StepName = (typeof deliverySteps)[number] | (typeof accessSteps)[number]
export type Failure = Pick<Result, 'outcome' | 'place' | 'detail'>

const submissionPorts = [465, 587]
const readingStep = ({ target }: Monitor): StepName => (target.mailbox?.protocol === 'pop3' ? 'POP3' : 'IMAP')

export function stepsOf(monitor: Monitor): StepName[] {
  const { host, port = 0, auth, tls, submission } = monitor.target
  const toServer: StepName[] = ipAddressPattern.test(host ?? '') ? ['MX'] : ['DNS', 'MX']
  switch (monitor.kind) {
    case 'roundtrip':
      return [...toServer, 'Mailbox', 'Responder', 'Reply']
    case 'mailbox':
      return [...toServer, 'Mailbox', readingStep(monitor), ...(submission ? (['Submission'] as const) : [])]
    case 'smtp':
      return submissionPorts.includes(port) || tls === 'implicit' || (auth && port !== 25)
        ? ['Submission']
        : toServer
    default:
      return accessSteps.filter((name) => name.toLowerCase() === monitor.kind)
  }
}

/** Several steps if the test cannot tell them apart. None if the probe was at fault. */
export function suspectsOf(monitor: Monitor, failure: Failure): StepName[] {
  const { place, detail } = failure
  const own = stepsOf(monitor)
  if (place === 'our_side') return []
  if (detail.direction === 'outgoing') return ['Submission']
  // A mailbox test names a port only if it could not read the mailbox.
  if (monitor.kind === 'mailbox' && detail.port !== undefined) return [readingStep(monitor)]
  const suspects = deliverySuspects(failure).filter((name) => own.includes(name))
  if (detail.direction === 'both') suspects.push('Submission')
  return suspects.length > 0 ? suspects : own.slice(-1)
}

function deliverySuspects({ outcome, place, detail }: Failure): readonly StepName[] {
  switch (place) {
    case 'name_resolution':
      return ['DNS']
    case 'connection':
    case 'tls':
      return ['MX']
    case 'refused':
    case 'deferred':
      if (outcome !== 'bounced' && outcome !== 'timeout') return ['MX']
      // The report came after a server had accepted the message, and that may have been only the relay.
      return detail.relay === undefined ? ['Mailbox'] : ['DNS', 'MX', 'Mailbox']
    case 'accepted_then_lost':
      return ['Mailbox', 'Responder', 'Reply']
    case 'responder_silent':
      return ['Responder']
    case 'return_leg':
      return ['Reply']
    default:
      return deliverySteps
  }
}
