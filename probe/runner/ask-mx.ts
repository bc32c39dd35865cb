/**
 * Asks the MX directly whether it takes the recipient of an overdue message, without sending one. A relay
 * does not say how far a message got.
 */

import { namesGreylisting } from '../../common/greylisting.ts'
import type { Runtime } from '../../common/runtime.ts'
import { type AddressPolicy, checkTarget } from '../../common/smtp/address-policy.ts'
import { type MailResolver, smtpPort } from '../../common/smtp/mx.ts'
import type { PeerCheck } from '../../common/wire/peers.ts'
import type { Abilities, MxAnswer } from '../../common/wire/results.ts'
import { checkService, type ServiceResult } from '../checks/service.ts'
import type { Port25 } from '../port-25.ts'
import { lacksRoute } from './own-network.ts'

/** Undefined if the MX's answer says nothing about the relay's message. */
export type AskMx = (address: string, how: How) => PromiseLike<MxAnswer | 'accepts' | undefined>

/** `checkPeers` opens a session on port 25 with a peer, which may be the probe's own provider. */
type How = { deadlineMs: number; signal: AbortSignal; checkPeers: () => Promise<PeerCheck | undefined> }

type Options = {
  runtime: Runtime
  resolver: MailResolver
  policy: AddressPolicy
  port25: Pick<Port25, 'state' | 'note'>
  sender: () => string
  heloName?: () => string | undefined
}

export const createAskMx =
  ({ runtime, resolver, policy, port25, sender, heloName }: Options): AskMx =>
  async (address, { deadlineMs, signal, checkPeers }) => {
    if (port25.state() === 'blocked') return undefined
    const result = await checkService(
      { kind: 'smtp', target: { address, port: smtpPort, tls: 'opportunistic' } },
      {
        runtime,
        resolver,
        signal,
        sender: sender(),
        heloName: heloName?.(),
        deadlineMs,
        login: undefined,
        admit: (candidate, port) => checkTarget(candidate, port, policy),
        lacksRoute,
        // A dead MX must not make the port count as blocked, which would take monitors off this probe.
        notePort25: (at, what) => what === 'answered' && port25.note(at, what),
      },
    )
    // Relayed tests say nothing about the probe's own port 25.
    const peerCheck = result.outcome === 'unreachable' && !signal.aborted ? await checkPeers() : undefined
    if (signal.aborted || (peerCheck ?? 'passed') !== 'passed') return undefined
    return result.outcome === 'ok' ? 'accepts' : answerOf(result, port25.state())
  }

export function answerOf(
  { outcome, detail }: Pick<ServiceResult, 'outcome' | 'detail'>,
  port25: Abilities['port_25'],
): MxAnswer | undefined {
  const { mx, stage, server_words, reason_code } = detail
  const facts = {
    ...(mx && { mx }),
    ...(stage && { stage }),
    ...(server_words && { server_words }),
    ...(reason_code && { reason_code }),
  }
  if (namesGreylisting(server_words ?? '')) return undefined
  switch (outcome) {
    case 'dns':
    case 'refused':
    case 'deferred':
      return { outcome, ...facts }
    case 'unreachable':
      return port25 === 'open' ? { outcome, ...facts } : undefined
    // A probe often uses a relay because servers reject its own address.
    case 'blocked':
      return server_words?.startsWith('4') ? { outcome, ...facts } : undefined
    default:
      return undefined
  }
}
