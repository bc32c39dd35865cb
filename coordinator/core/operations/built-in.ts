/** The objects that `mailscout serve` creates itself. Their ids are fixed, so they can be renamed safely. */

/** The operator key that sign-in links stand for. Its secret is never shown. */
export const signInKeyId = '00000000-0000-7000-8000-000000000002'
export const builtInProbeId = '00000000-0000-7000-8000-000000000003'
/** The customer for the operator's own mail. */
export const ownCustomerId = '00000000-0000-7000-8000-000000000004'

/** `elsewhere`: another `mailscout serve` on the same database runs the probe. */
export type BuiltInState = 'starting' | 'running' | 'failed' | 'retired' | 'elsewhere'
/** `problem`: why it has failed. */
export type BuiltInStatus = { state: BuiltInState; problem: string | null }

/** The key from MAILSCOUT_OPERATOR_KEY. */
export const configuredKeyId = '00000000-0000-7000-8000-000000000001'
