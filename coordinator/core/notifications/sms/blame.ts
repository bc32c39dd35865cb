/** What one attempt to send an SMS says about its gateway and about the number. */

/** Why a gateway rejected an SMS. `account`: its credit, its permissions or its URL. */
export type RejectionCause = 'login' | 'account' | 'sender' | 'number'

export type AttemptOutcome = 'accepted' | 'refused' | 'unavailable' | 'queued' | 'unknown'

/** `unavailable` may pass by itself. `unclear` may be due to the gateway or the number. */
export type Blame = 'gateway' | 'unavailable' | 'unclear' | 'number'

/** `isOperatorsTest`: the operator has chosen the number in order to try the gateway. */
export function blameOf(
  { outcome, cause }: { outcome: AttemptOutcome; cause?: RejectionCause | undefined },
  isOperatorsTest: boolean,
): Blame | null {
  if (outcome === 'accepted') return null
  if (cause === 'number') return 'number'
  // After the other outcomes, the operator is asked whether the test has arrived.
  if (isOperatorsTest) return outcome === 'refused' || outcome === 'unavailable' ? 'gateway' : null
  if (outcome !== 'refused') return 'unavailable'
  return cause === undefined ? 'unclear' : 'gateway'
}
