/** Where a probe stands with a monitor that it has not joined (trials.ts), and the words for that. */
import type { Outcome } from '../../../common/wire/results.ts'

/**
 * Why a probe has not joined. `no_reply`: the message was accepted, but the responder may not know the probe.
 * `not_allowed`: the probe may not contact the target. `no_room`: its account's sending limit is used up.
 */
export type TrialState = 'running' | 'no_reply' | 'not_allowed' | 'no_room' | Outcome
/** By probe. It lists only probes that the monitor needs. */
export type Trials = Readonly<Record<string, TrialState>>

export const isRefusal = (state: TrialState | undefined): boolean =>
  state !== undefined && state !== 'running' && state !== 'no_room'

export type Trial = { probe_id: string; probe_name: string; return_address: string; state: TrialState }

/** The monitors at which a probe is in the same state. */
export type TrialGroup = Trial & {
  has_responder: boolean
  count: number
  first: { id: string; name: string }[]
}

const trialTexts: Partial<Record<TrialState, string>> = {
  running: 'No test has passed from there yet.',
  no_reply: 'The responder does not reply there: install it again, with the current command.',
  not_allowed:
    'The target has an address that may not be contacted from there: allow that network on the probe.',
  no_room: 'The sending limit of the mail account there is used up.',
  timeout: 'Test messages from there do not arrive.',
  unreachable: 'The server cannot be reached from there: allow the probe in the firewall.',
  blocked: 'The server rejects tests from there: allowlist the probe.',
  deferred: 'The server defers mail from there.',
  auth: 'The server refuses the login from there.',
  not_run: 'Tests could not be run there.',
}

export const trialText = (state: TrialState): string => trialTexts[state] ?? 'Tests from there fail.'
