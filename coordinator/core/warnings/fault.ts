/** A fault is a warning to the operator about a part of the installation that has stopped working. */

import { minuteMs } from '../../../common/durations.ts'
import { type ProblemCode, withoutPeriod } from '../fleet/probe-problems/problem.ts'
import type { Trace } from '../fleet/probe-problems/shared.ts'
import { type Dependents, dependentsText } from '../fleet/probe-problems/too-old.ts'
import type { Brief } from '../notifications/brief.ts'
import { several } from '../text/numbers.ts'
import { type OwnKind, seenNow, type Timing } from './kind.ts'

/**
 * `key` tells several faults of one subject apart. `text` says what is wrong. It is null if that cannot be
 * told now, which neither opens nor ends the fault. `within_ms` shortens its delay. `advice` replaces
 * that of its kind.
 */
export type Sighting = { key?: string; name: string; within_ms?: number; advice?: string } & Reach &
  ({ text: string | null; brief: Brief } | { text: null })

type Reach = {
  /** It costs monitors their status, so it can be acknowledged in place of their UNCONFIRMED. */
  covers?: true
  /** How many of them have lost their quorum, if that is known. */
  monitors?: number
  /** For a probe: its problem, its relay, and what it may share with other probes. */
  problem?: ProblemCode
  relay?: string | null
  trace?: Trace | undefined
  dependents?: Dependents
  /** The id of the shared fault that people get in its place. */
  part_of?: string
  /** What the message about its end says, if its name alone could be that of another fault. */
  was?: Brief
  /** The customer or contact that it names, whose erasure removes its text. */
  about_ids?: string[]
}

/** `brief` is absent if only the sentence is known. */
export type FaultFacts = Omit<Sighting, 'text'> & { key: string; text: string; brief?: Brief }

export type Fault<Evidence> = OwnKind<FaultFacts, Evidence>

/** The delays keep it from flapping. They rely on a review every few seconds. */
export const faultTiming: Timing = {
  opensAfterMs: 5 * minuteMs,
  // A probe that crashes again and again has one fault. It also gives every coordinator time to look.
  clearsAfterMs: minuteMs,
  flappingMs: 0,
  unobservedMsMax: Number.POSITIVE_INFINITY,
}

export const lostQuorum = (count: number): string =>
  `${several(count, 'monitor')} lost ${count === 1 ? 'its' : 'their'} quorum`

/** Adds the monitors that depend on probes which are too old. */
export function withDependents<T extends { text: string; brief: Brief }>(words: T, dependents?: Dependents) {
  if (dependents === undefined) return words
  const affected = dependentsText(dependents)
  return {
    ...words,
    text: `${words.text} ${affected}`,
    brief: { ...words.brief, notes: [...(words.brief.notes ?? []), withoutPeriod(affected)] },
    dependents,
    about_ids: [...new Set(dependents.first.map(({ customer_id }) => customer_id))],
  }
}

export const faultWords = {
  describe: ({ text }) => text,
  brief: ({ brief }) => brief,
  adviceOf: ({ advice }) => advice,
  nameOf: ({ name }) => name,
  recipients: 'operator',
} satisfies Partial<Fault<never>>

export const fault = <Evidence extends { now_ms: number }>({
  find,
  opensAfterMs = faultTiming.opensAfterMs,
  ...words
}: {
  title: string
  advice: string
  opensAfterMs?: number
  find(evidence: Evidence): Sighting[]
}): Fault<Evidence> => ({
  ...words,
  observe: (evidence, open = []) =>
    find(evidence).flatMap(({ key = '', text, ...more }) => {
      // A code that has been sent stays valid.
      const covers = open.some((one) => one.key === key && one.covers && !one.part_of) && {
        covers: true as const,
      }
      return text === null ? [] : seenNow({ key, text, ...more, ...covers }, evidence.now_ms, key)
    }),
  isOver: (facts, evidence) => !find(evidence).some(({ key = '' }) => key === facts.key),
  ...faultWords,
  timing: { ...faultTiming, opensAfterMs },
  opensWithinMs: ({ within_ms }) => within_ms,
})
