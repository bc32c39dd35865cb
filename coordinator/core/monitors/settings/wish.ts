/**
 * What a user wants of a monitor: a speed, and the values that they have set. derive.ts supplies the rest.
 */
import type { MonitorRules } from '../../evaluation/evidence.ts'

export type Preset = 'quick' | 'classic'

/** The settings that are derived unless the user sets them. */
export type Derived = Omit<MonitorRules, 'daily_budget' | 'overdue_s'> & { follow_up: boolean }

export const derivedNames = [
  'period_s',
  'timeout_s',
  'slow_s',
  'retest_wait_s',
  'hard_confirm_s',
  'open_period_s',
  'vantages',
  'quorum',
  'mode',
  'follow_up',
] as const satisfies (keyof Derived)[]

export const wishNames = ['preset', ...derivedNames] as const
export type WishName = (typeof wishNames)[number]
export type Wish = Partial<Derived & { preset: Preset }>

/** Null releases a value. `set_fields` says which of the values that do not change are to be set. */
export type WishChange = { [Name in WishName]?: Wish[Name] | null } & { set_fields?: readonly WishName[] }

export const derivedOf = (settings: Derived): Derived =>
  Object.fromEntries(derivedNames.map((name) => [name, settings[name]])) as Derived

export const setFields = (wish: Wish): WishName[] => wishNames.filter((name) => wish[name] !== undefined)

/** The wish of a request for a new monitor: every value that it gives, or only its `set_fields`. */
export const wishOf = ({ set_fields = wishNames, ...request }: WishChange): Wish =>
  Object.fromEntries(set_fields.flatMap((name) => (request[name] == null ? [] : [[name, request[name]]])))

export const withoutWish = <Request extends object>(request: Request) =>
  Object.fromEntries(
    Object.entries(request).filter(
      ([name]) => name !== 'set_fields' && !wishNames.includes(name as WishName),
    ),
  ) as Omit<Request, keyof WishChange>

/** What a speed or a budget decides. */
const ofPace: readonly WishName[] = ['period_s', 'open_period_s', 'follow_up']

/**
 * The wish after a change. `shown`: the values that the API shows now. A client often sends back all that it
 * has read, so a value that does not differ stays as it is, whether set or derived.
 */
export function changedWish(
  before: Wish,
  shown: WishChange,
  change: WishChange,
  hasOtherBudget = false,
): Wish {
  const { preset, set_fields } = change
  const hasOtherPace = hasOtherBudget || (preset != null && preset !== shown.preset)
  // A few values beside another speed or budget are meant to stay. All of them are an echo.
  const keepsGiven = hasOtherPace && derivedNames.some((name) => change[name] === undefined)
  const isPresetChosen =
    set_fields?.includes('preset') ??
    (preset != null && derivedNames.every((name) => change[name] === undefined))
  const valueAfter = (name: WishName) => {
    const given = change[name]
    if (given !== undefined && given !== shown[name]) return given
    if (name === 'preset') return isPresetChosen ? shown.preset : before.preset
    if (set_fields !== undefined) return set_fields.includes(name) ? (before[name] ?? shown[name]) : null
    if (given !== undefined) return keepsGiven && ofPace.includes(name) ? given : before[name]
    // Choosing a speed releases what it stands for.
    return preset != null && (name === 'period_s' || name === 'follow_up') ? null : before[name]
  }
  return wishOf(Object.fromEntries(wishNames.map((name) => [name, valueAfter(name)])))
}

/**
 * A client may send back settings that Mailscout has changed since it read them. If an `earlier` state is
 * closer to the request than the `present` one, the values of that state are an echo too. Newest first.
 */
export function withoutStaleEcho<Change extends WishChange>(
  change: Change,
  present: Derived,
  earlier: readonly Partial<Derived>[],
): Change {
  const matches = (state: Derived) => derivedNames.filter((name) => change[name] === state[name])
  let state = present
  let read = present
  for (const values of earlier) {
    state = { ...state, ...values }
    if (matches(state).length > matches(read).length) read = state
  }
  const echoed = matches(read).filter((name) => !change.set_fields?.includes(name))
  return { ...change, ...Object.fromEntries(echoed.map((name) => [name, present[name]])) }
}

/** A request with a few values means each of them. */
export const mayBeEcho = (change: WishChange): boolean =>
  derivedNames.filter((name) => change[name] != null).length > derivedNames.length / 2
