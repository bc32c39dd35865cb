/** The steps of the mail's path, and which of them a monitor tests. */

import type { Kind } from '../../../common/monitor-types/kinds.ts'
import { ipAddressPattern } from '../evaluation/contradiction.ts'

/**
 * In the order in which a message takes them. `queue` includes the server's content filters. `forward` is a
 * forwarding rule with the way back, and takes the place of the two steps before it.
 */
export const deliverySteps = [
  'relay',
  'dns',
  'mx',
  'queue',
  'mailbox',
  'responder',
  'reply',
  'forward',
] as const
export const accessSteps = ['imap', 'pop3', 'submission'] as const
export const steps = [...deliverySteps, ...accessSteps] as const
export type PathStep = (typeof steps)[number]

export const isDelivery = (step: PathStep | undefined): boolean => deliverySteps.some((one) => one === step)

export const between = (first: PathStep, last: PathStep): PathStep[] => {
  const all: readonly PathStep[] = deliverySteps
  return all.slice(all.indexOf(first), all.indexOf(last) + 1)
}

export type Tested = {
  kind: Kind
  target: {
    address?: string
    host?: string
    dns_only?: boolean
    port?: number
    tls?: string
    auth?: unknown
    mailbox?: { protocol?: string }
    submission?: unknown
  }
}

const submissionPorts = [465, 587]

export const readingStep = ({ target }: Tested): PathStep =>
  target.mailbox?.protocol === 'pop3' ? 'pop3' : 'imap'

/** `isRelayed`: the probe sends its message through a relay. */
export function stepsOf(monitor: Tested, isRelayed = false): PathStep[] {
  const { host, port = 0, auth, tls, submission, dns_only } = monitor.target
  const toServer: PathStep[] = ipAddressPattern.test(host ?? '') ? ['mx'] : ['dns', 'mx']
  const toQueue: PathStep[] = [...(isRelayed ? (['relay'] as const) : []), ...toServer, 'queue']
  const toMailbox: PathStep[] = [...toQueue, 'mailbox']
  switch (monitor.kind) {
    case 'roundtrip':
      return [...toMailbox, 'responder', 'reply']
    // An alias forwards without a mailbox, so a pass shows nothing about one.
    case 'forward':
      return [...toQueue, 'forward']
    case 'mailbox':
      return [...toMailbox, readingStep(monitor), ...(submission ? (['submission'] as const) : [])]
    case 'outgoing':
      return ['submission']
    case 'smtp':
      if (dns_only) return ['dns']
      return submissionPorts.includes(port) || tls === 'implicit' || (auth && port !== 25)
        ? ['submission']
        : toServer
    case 'imap':
    case 'pop3':
      return [monitor.kind]
  }
}

/** A server can greet an SMTP check and still refuse every message, so that check's pass would mislead. */
export const misleadsAbout = (
  suspects: readonly PathStep[],
  failed: Pick<Tested, 'kind'>,
  passing: Tested,
): boolean =>
  failed.kind !== 'smtp' &&
  passing.kind === 'smtp' &&
  stepsOf(passing).some((step) => suspects.includes(step))
