/**
 * What can be wrong with a probe. find-impairments.ts decides, can-run.ts derives the tests that it can still
 * run, and core/fleet/probe-problems has the words.
 */
import { dayMs, secondMs } from '../../../common/durations.ts'
import type { Health } from '../../../common/wire/results.ts'

/** These stop every test. */
export const disabling = ['clock_wrong', 'disk_full', 'disk_failing'] as const
export const ofInbox = ['inbox_failing', 'return_domain_missing', 'inbox_unreachable'] as const
export const impairmentCodes = [
  ...disabling,
  'runs_twice',
  ...ofInbox,
  'relay_failing',
  'port_25_blocked',
] as const
export type Impairment = (typeof impairmentCodes)[number]

export type Impaired = { impairments?: readonly Impairment[] }

/** The first of these that the probe has. */
export const impairmentAmong = ({ impairments }: Impaired, codes: readonly Impairment[]) =>
  codes.find((code) => impairments?.includes(code))

export const has = (probe: Impaired, ...codes: Impairment[]): boolean =>
  impairmentAmong(probe, codes) !== undefined

/** Times are by the database's clock, and 0 means never. */
export type ProbeCondition = {
  id: string
  /** Those that have settled so far. */
  impairments: readonly Impairment[]
  is_connected: boolean
  connected_ms: number
  health: Partial<Health> | null
  health_ms: number
  /** Its latest attempt to connect was rejected because of its clock. */
  clock_rejected: boolean
  runs_twice: boolean
  /** The starts of its newest test or self-check that got no reply, and an error response on port 25. */
  no_reply_ms: number
  refused_ms: number
  /** Its newest failures to connect to port 25. */
  unconnected: readonly { domain: string; address: string | null; started_ms: number }[]
  /** How many mail systems fail for it but pass from other locations. */
  contradicted: number
}

/** Since when each has been found without a break. */
export type ImpairmentsSeen = Partial<Record<Impairment, number>>

/** Longer than the time between two health reports, so that a mailbox that reconnects moves no monitors. */
const settlesMs = 40 * secondMs
/** The probe's own word leaves no doubt about these. */
export const certainImpairments: readonly Impairment[] = [...disabling, 'runs_twice']

/** `impairments`: those that have lasted long enough to act on. */
export function settle(
  found: readonly Impairment[],
  before: ImpairmentsSeen,
  nowMs: number,
): { seen: ImpairmentsSeen; impairments: Impairment[] } {
  const sinceMs = (code: Impairment) => Math.min(before[code] ?? nowMs, nowMs)
  return {
    seen: Object.fromEntries(found.map((code) => [code, sinceMs(code)])),
    impairments: found.filter(
      (code) => certainImpairments.includes(code) || nowMs - sinceMs(code) >= settlesMs,
    ),
  }
}

/** `until_ms` is null while it lasts. */
export type ImpairedSpan = { code: Impairment; noticed_ms: number; until_ms: number | null }

export type ImpairmentHistory = {
  impairments: readonly Impairment[]
  seen: ImpairmentsSeen
  past: readonly ImpairedSpan[]
}

const spanOf = (code: Impairment, seen: ImpairmentsSeen, until_ms: number | null): ImpairedSpan => ({
  code,
  noticed_ms: seen[code] ?? 0,
  until_ms,
})

/** Includes those that have not settled, because an alert must not be quicker than the diagnosis. */
export const impairedSpans = ({ impairments, seen, past }: ImpairmentHistory): ImpairedSpan[] => [
  ...past,
  ...impairmentCodes
    .filter((code) => impairments.includes(code) || code in seen)
    .map((code) => spanOf(code, seen, null)),
]

/** Longer than a probe keeps results that it cannot report. */
const pastKeptMs = 8 * dayMs
const pastMax = 50

/** The past impairments, once only those in `remaining` are left. */
export function pastAfter(
  { impairments, seen, past }: ImpairmentHistory,
  remaining: readonly Impairment[],
  nowMs: number,
): ImpairedSpan[] {
  const ended = impairments
    .filter((code) => !remaining.includes(code))
    .map((code) => spanOf(code, seen, nowMs))
  return [...past, ...ended]
    .filter(({ until_ms }) => (until_ms ?? nowMs) > nowMs - pastKeptMs)
    .slice(-pastMax)
}
