/** How a test can end. Apart from the schemas of `wire`, so that the one-off commands load no validator. */

const failures = [
  'timeout',
  'echo',
  'bounced',
  'refused',
  'deferred',
  'unreachable',
  'tls',
  'dns',
  'auth',
  'over_limit',
] as const
export const outcomes = ['ok', 'slow', ...failures, 'blocked', 'not_run'] as const
type Outcome = (typeof outcomes)[number]

/** Whether the outcome is a failure of the customer's mail. `blocked` and `not_run` are on our side. */
export const isFailure = (outcome: Outcome): boolean => (failures as readonly Outcome[]).includes(outcome)

/** A failure, or a policy rejection of the probe, which counts as a failure while no location passes. */
export const isPossibleFailure = (outcome: Outcome): boolean => isFailure(outcome) || outcome === 'blocked'

/** The `stage` of a test that counts as not run because the probe's control look-up failed. */
export const ownNetworkStage = 'own_network'

/** The `stage` of a test that counts as not run because the forward mailbox refused it or may be at fault. */
export const forwardMailboxStage = 'forward_mailbox'

/** Whether a test that was not run names a stage of the session with the probe's relay. */
export const isRelayStage = (stage: string | null | undefined): boolean =>
  stage?.startsWith('relay_') === true
