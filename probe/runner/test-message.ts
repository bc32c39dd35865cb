import { buildTestMail } from '../../common/mail/test-mail.ts'
import { mintToken, recipientHash, testMessageId } from '../../common/mail/token.ts'
import type { Identity } from '../link/identity.ts'
import type { Instant } from './round-trip-state.ts'
import {
  isForwardOrder,
  isMailboxControl,
  isMailboxOrder,
  type MailOrder,
  targetOf,
  tokenWindow,
} from './test-order.ts'

export type Sender = Pick<Identity, 'probeId' | 'keyPair' | 'returnAddress' | 'certificate'>

/** The highest attempt number that a token can carry. Tests during an open incident may count higher. */
const tokenAttemptMax = 99

/** `outgoingFrom`: builds the outgoing message instead, from this customer address to the probe. */
export function testMessage(
  identity: Sender,
  order: MailOrder,
  startedAt: Instant,
  outgoingFrom?: string,
): string {
  const { returnAddress } = identity
  const isOutgoing = outgoingFrom !== undefined
  const [from, to] = isOutgoing ? [outgoingFrom, returnAddress] : [returnAddress, targetOf(order).address]
  const peerMessage = order.kind === 'control' ? order.peerMessage : undefined
  // Servers drop a second message with the same Message-ID, and both directions may be at one provider.
  const isSecond = isOutgoing || peerMessage === 'peer_reply'
  const messageId = testMessageId(isSecond ? `${order.id}.out` : order.id, from)
  const token = mintToken({
    certificate: identity.certificate(),
    probeKey: identity.keyPair.privateKey,
    claims: {
      tid: order.id,
      mon: order.kind === 'control' ? (peerMessage ?? 'control') : order.plan.monitor_id,
      prb: identity.probeId,
      rcpt: recipientHash(to),
      ret: returnAddress,
      mid: messageId,
      att: order.kind === 'test' ? Math.min(order.attempt, tokenAttemptMax) : 1,
      ...tokenWindow(order, startedAt),
    },
  })
  const inMailbox =
    isMailboxOrder(order) || isMailboxControl(order) || to === returnAddress || peerMessage !== undefined
  const destination = inMailbox ? 'mailbox' : isForwardOrder(order) ? 'forward' : 'responder'
  return buildTestMail({ token, from, to, messageId, dateMs: startedAt.wallMs, tid: order.id, destination })
}
