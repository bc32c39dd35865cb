/** Whose failure it was when a message was not accepted or not delivered. */

/** Receipts and states store these names. A failure has no cause if the provider's response does not tell. */
const owners = {
  content: 'message',
  /** It does not exist, or cannot receive such messages. */
  address: 'destination',
  opt_out: 'destination',
  /** It has not been set up. */
  missing: 'account',
  login: 'account',
  /** Its credit or its quota is used up. */
  limit: 'account',
  /** It is suspended, lacks a permission, or has a wrong URL. */
  account: 'account',
  sender: 'account',
  /** Carriers take its messages for spam. */
  filter: 'account',
  /** The provider is unreachable or busy, which may pass by itself. */
  outage: 'account',
} as const

export type Cause = keyof typeof owners
export type AccountCause = { [C in Cause]: (typeof owners)[C] extends 'account' ? C : never }[Cause]

export const causes = Object.keys(owners) as Cause[]

export const whoseFailure = (cause: Cause | null | undefined) => (cause ? owners[cause] : 'unclear')

export const isAccountCause = (cause: Cause | null | undefined): cause is AccountCause =>
  whoseFailure(cause) === 'account'

/** Turns a provider's codes, listed by cause, into a look-up. */
export function causesByCode(listed: { [C in Cause]?: readonly number[] }) {
  return (code: number | string | undefined): Cause | undefined =>
    causes.find((cause) => listed[cause]?.includes(Number(code)))
}

/** Unless the account turns out to be at fault. */
export const countsAgainstDestination = (cause: Cause | undefined): boolean =>
  ['destination', 'unclear'].includes(whoseFailure(cause))

export type AttemptOutcome = 'accepted' | 'refused' | 'unavailable' | 'queued' | 'unknown'

/** What a failure shows about the account. `suspect`: it counts only together with others. */
export type Weight = 'certain' | 'passing' | 'suspect'

/** Null if it shows nothing. `isGatewayTest`: the operator has chosen the number to try a gateway. */
export function weightOf(
  { outcome, cause }: { outcome: AttemptOutcome; cause?: Cause | undefined },
  isGatewayTest = false,
): Weight | null {
  if (outcome === 'accepted' || whoseFailure(cause) === 'destination') return null
  // After the other outcomes, the operator is asked whether the test has arrived.
  if (isGatewayTest) return outcome === 'refused' || outcome === 'unavailable' ? 'certain' : null
  if (!isAccountCause(cause)) return 'suspect'
  return cause === 'outage' ? 'passing' : 'certain'
}

/** A failure that may be the account's. `to` and `owner` are short hashes. */
export type Suspect = { to: number; owner: number; at_ms: number }

/** One customer may well have two dead numbers. */
const destinationsMin = 3

/** Keeps the newest of this owner and of the others apart, so that no owner displaces the rest. */
export function withSuspect(known: readonly Suspect[], added: Suspect): Suspect[] {
  const all = [...known.filter(({ to }) => to !== added.to), added]
  const sides = Map.groupBy(all, ({ owner }) => owner === added.owner)
  return [...sides.values()].flatMap((side) => side.slice(-destinationsMin))
}

/**
 * Whether failures without a success between them are the account's. One owner's dead destinations must not
 * open a fault for everybody, so they are enough only if nobody else uses the channel.
 */
export const isWidespread = (suspects: readonly Suspect[], isOnlyOwner: boolean): boolean =>
  suspects.length >= destinationsMin && (isOnlyOwner || new Set(suspects.map(({ owner }) => owner)).size > 1)
