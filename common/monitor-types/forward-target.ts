import { mailboxOf } from '../mail/plus-address.ts'
import { arrivalOf, type Kind } from './kinds.ts'

/** Such a test would go straight to where it is awaited, and pass without the customer's server. */
export const testsForwardMailbox = (
  { kind, target }: { kind: Kind; target: object },
  mailbox: { address: string } | null | undefined,
): boolean =>
  arrivalOf(kind) === 'forward_mailbox' &&
  'address' in target &&
  mailboxOf(String(target.address)) === mailboxOf(mailbox?.address ?? '')
