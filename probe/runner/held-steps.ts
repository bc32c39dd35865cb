/**
 * The steps of the probe's own side that a failure may be held for, in their order, and what each answer does
 * to the result. round-trip-end.ts walks the list. Pure.
 */
import type { PeerCheck } from '../../common/wire/peers.ts'
import {
  blamedOnMailbox,
  dependsOnMailbox,
  mailboxHoldEndOf,
  mayBeRefusedByMailbox,
} from './forward-failure.ts'
import { failedPeerStep, needsLookup, withoutWorkingNetwork, withWorkingNetwork } from './network-failure.ts'
import { confirmedEnding, holdEndOf, selfCheckSinceMs, unconfirmed } from './relayed-failure.ts'
import type { Ending, HeldStep, Instant, RoundTrip, TestEffect, TestEvent } from './round-trip-state.ts'

/** `isFinal`: the remaining steps are not checked. */
export type Checked = { ending: Ending; isFinal?: true }

type Hold = {
  /** The check to wait for, or the result if this failure needs none. */
  begin(state: RoundTrip, ending: Ending): TestEffect | Checked
  /** Undefined if the event is no answer. */
  answered(state: RoundTrip, held: Ending, event: TestEvent, now: Instant): Checked | undefined
  /** The result if no answer has come by `endMs`, or the probe was restarted. */
  unanswered(state: RoundTrip, held: Ending, now: Instant): Checked
  endMs(held: Ending): number
}

const endedAt = (held: Ending, finishedAt: Instant): Ending => ({ ...held, finishedAt })
const final = (ending: Ending): Checked => ({ ending, isFinal: true })

const forwardMailbox: Hold = {
  begin: (state, ending) =>
    dependsOnMailbox(state, ending)
      ? { kind: 'check_mailbox', sinceMs: selfCheckSinceMs(state, ending) }
      : { ending },
  answered(state, held, event, now) {
    // A forward that arrives together with the control message was most likely stuck in the same place.
    if (event.kind === 'echo' && state.back === null) return forwardMailbox.unanswered(state, held, now)
    if (event.kind !== 'mailbox_checked') return undefined
    const ending = endedAt(held, now)
    return event.worked && !mayBeRefusedByMailbox(held)
      ? { ending }
      : final(blamedOnMailbox(ending, event.worked))
  },
  unanswered: (_, held, now) => final(blamedOnMailbox(endedAt(held, now), false)),
  endMs: mailboxHoldEndOf,
}

const relay: Hold = {
  begin(state, ending) {
    const confirmed = confirmedEnding(state, ending)
    return confirmed
      ? { ending: confirmed }
      : { kind: 'self_check', sinceMs: selfCheckSinceMs(state, ending) }
  },
  answered(state, held, event, now) {
    // A reply that arrives together with the self-check was most likely stuck in the same place.
    if (event.kind === (state.course.bothWays ? 'echo' : 'returned'))
      return relay.unanswered(state, held, now)
    const confirmed = now.monotonicMs < holdEndOf(held) && confirmedEnding(state, endedAt(held, now))
    return confirmed ? final(confirmed) : undefined
  },
  unanswered: (state, held, now) => final(unconfirmed(state, endedAt(held, now))),
  endMs: holdEndOf,
}

const network: Hold = {
  begin({ course }, ending) {
    if (!course.checksNetwork) return { ending }
    return needsLookup(ending)
      ? { kind: 'check_network', isAwaited: true }
      : { ending: withWorkingNetwork(ending) }
  },
  answered(state, held, event, now) {
    if (event.kind !== 'network_checked') return undefined
    return event.worked ? { ending: withWorkingNetwork(held) } : network.unanswered(state, held, now)
  },
  // A reference server may show that the network works, although its resolver knows no public names.
  unanswered: ({ course }, held) => ({ ending: course.hasReferences ? held : withoutWorkingNetwork(held) }),
  endMs: holdEndOf,
}

const withPeerCheck = (held: Ending, peer_check: PeerCheck | undefined): Checked => ({
  ending: peer_check ? { ...held, detail: { ...held.detail, peer_check } } : held,
})

/** Whatever the peers do, the outcome stays, because a peer that does not answer may be at fault itself. */
const peers: Hold = {
  begin(state, ending) {
    const step = failedPeerStep(ending, state.course.peerSteps)
    return step ? { kind: 'check_peers', step, sinceMs: selfCheckSinceMs(state, ending) } : { ending }
  },
  answered(state, held, event, now) {
    if (event.kind === 'peers_checked') return withPeerCheck(held, event.check)
    // A reply that arrives together with the peer's was most likely stuck in the same place.
    return event.kind === 'returned' || event.kind === 'echo' ? peers.unanswered(state, held, now) : undefined
  },
  unanswered: (_, held) => withPeerCheck(held, 'unanswered'),
  endMs: holdEndOf,
}

export const holds: Readonly<Record<HeldStep, Hold>> = {
  forward_mailbox: forwardMailbox,
  relay,
  network,
  peers,
}

export const heldSteps = Object.keys(holds) as readonly HeldStep[]
