/**
 * Facts of which some could not be read. Looking at such a fact throws, so that no rule can take it for good
 * news, and no rule has to declare what it looks at.
 */

export class UnreadFact extends Error {
  constructor(key: string, cause: unknown) {
    super(`${key} could not be read`, { cause })
  }
}

/** A source or a rule that has thrown. `title` is what the operator reads. */
export type PartFailure = { key: string; title: string; error: unknown }

export function markUnread(facts: object, key: string, cause?: unknown): void {
  Object.defineProperty(facts, key, {
    enumerable: true,
    get() {
      throw new UnreadFact(key, cause)
    },
  })
}

export const isRead = <Facts extends object>(facts: Facts, key: keyof Facts): boolean =>
  Object.getOwnPropertyDescriptor(facts, key)?.get === undefined

/** Takes the place of `{ ...facts, ...more }`, which would look at every fact. */
export const withFacts = <Facts extends object, More extends object>(facts: Facts, more: More) =>
  Object.defineProperties(
    {},
    { ...Object.getOwnPropertyDescriptors(facts), ...Object.getOwnPropertyDescriptors(more) },
  ) as Omit<Facts, keyof More> & More

/** The facts that one source has read together, under the name `group`. */
export function factsIn<Facts extends object, Group extends keyof Facts, Key extends keyof Facts[Group]>(
  facts: Facts,
  group: Group,
  keys: readonly (Key & string)[],
): Pick<Facts[Group], Key> {
  if (isRead(facts, group)) return facts[group]
  const unread = {}
  for (const key of keys) markUnread(unread, key)
  return unread as Pick<Facts[Group], Key>
}

/** Leaves out those that merely follow from the failure of a source. One cause gives one message. */
export const causesAmong = (failures: readonly PartFailure[]): PartFailure[] =>
  failures.filter(({ error }) => !(error instanceof UnreadFact))
