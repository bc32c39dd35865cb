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

/** The `stage` of a test that counts as not run because the probe's control look-up failed. */
export const ownNetworkStage = 'own_network'

/** The `stage` of a test that counts as not run because the forward mailbox refused it or may be at fault. */
export const forwardMailboxStage = 'forward_mailbox'
