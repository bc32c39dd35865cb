/**
 * The maximum time to alert for an outage that begins now, or what is missing for one. It requires locations
 * that can prove their health, a working channel and a contact.
 */

import type { ChannelKind } from '../alerts/channels.ts'
import { failsWidely } from '../evaluation/verdict.ts'
import type { SmsWay } from '../sms/way.ts'
import { boundS, type CurrentLocation, detectionBoundS, type Timing, watchersNow } from './detection-bound.ts'
import { type Lack, lacks } from './lacks.ts'

/** The facts about the installation, which are the same for all monitors. */
export type Backing = {
  sms: SmsWay
  /** Channels for which the operator has set up no account. */
  without_account: readonly ChannelKind[]
  /** Some contact can be alerted without SMS. */
  has_other_channels: boolean
  /** The addresses of the reference servers. */
  references: readonly string[]
  /** The number of monitored mail domains. */
  watched_domains: number
}

/** A finished self-check. */
export type ReferenceSelfCheck = { reference: string; domain: string; returned: boolean }

export type TimedLocation = CurrentLocation & {
  /** Newest first. */
  trips: readonly ReferenceSelfCheck[]
  contradicted: number
  monitors_held: number
}

/** The steps of the escalation policy, and how each can notify somebody; null: there is no policy. */
export type Reach =
  | readonly { after_s: number; has_phone: boolean; channels?: readonly ChannelKind[] }[]
  | null

export type TimeToAlert = {
  /** The maximum while all assigned locations are healthy. */
  contract_s: number
  /** Null: `lacks` says why. */
  now_s: number | null
  lacks: Lack[]
}

export function timeToAlert(
  monitor: Timing & { domain: string; pending: boolean; paused?: boolean },
  locations: readonly TimedLocation[],
  reach: Reach,
  backing: Backing,
): TimeToAlert {
  const hasSms = backing.sms === 'gateway' || backing.sms === 'terminal'
  const working = reach?.map(({ after_s, has_phone, channels = [] }) => ({
    after_s,
    has_phone: hasSms && has_phone,
    channels: channels.filter((channel) => !backing.without_account.includes(channel)),
  }))
  const firstS = firstAlertS(working ?? null)
  const needsSms = firstS === null && (reach?.some((step) => step.has_phone) || !backing.has_other_channels)
  // A pending monitor has no verdicts yet, so assume that its locations pass.
  const seats = monitor.pending
    ? locations.map((location) => ({ ...location, verdict: 'pass' as const }))
    : locations
  const watching = boundS(monitor, watchersNow(seats))
  // Without a self-check, it takes two failed tests (core/evaluation/counting.ts).
  const isWaived = isSelfCheckWaived(monitor, backing) && !canSelfCheck([], null, backing)
  const proving = boundS(
    isWaived ? { ...monitor, mode: 'seed' } : monitor,
    watchersNow(seats.map((location) => unlessProven(location, monitor.domain, backing, isWaived))),
  )
  const missing: Record<Lack, boolean> = {
    running: monitor.paused === true,
    policy: reach === null,
    contact: reach !== null && firstS === null && !reach.some((step) => step.has_phone),
    gateway: needsSms && backing.sms === 'console',
    gateway_answer: needsSms && backing.sms === 'failing',
    return: monitor.pending,
    vantages: watching === null && !monitor.paused,
    proof: watching !== null && proving === null,
  }
  const found = lacks.filter((lack) => missing[lack])
  return {
    contract_s: contractS(monitor, reach),
    now_s: found.length > 0 || proving === null ? null : proving + (firstS ?? 0),
    lacks: found,
  }
}

export const contractS = (timing: Timing, reach: Reach): number =>
  detectionBoundS(timing) + (firstAlertS(reach) ?? 0)

/** From the opening of the incident until the first step that reaches anybody; null: none does. */
function firstAlertS(reach: Reach): number | null {
  let waitS = 0
  for (const { after_s, has_phone, channels = [] } of reach ?? []) {
    waitS += after_s
    if (has_phone || channels.length > 0) return waitS
  }
  return null
}

export const isSelfCheckWaived = ({ quorum }: Pick<Timing, 'quorum'>, { references }: Backing): boolean =>
  quorum === 1 && references.length === 0

/** Treats a location whose failures would not count as offline. */
const unlessProven = (
  location: TimedLocation,
  domain: string,
  backing: Backing,
  isWaived: boolean,
): TimedLocation =>
  // A probe with a relay checks itself by sending a message to its own address.
  (isWaived || location.domain.relay != null || canSelfCheck(location.trips, domain, backing)) &&
  !failsWidely(location)
    ? location
    : { ...location, lost: true }

/**
 * Without a reference server, this many monitored domains are enough for self-checks, because a test of
 * another domain is then always running.
 */
export const provingDomainsMin = 10

/**
 * Whether the probe can rule out its own fault after a failing test, because a reference server on another
 * mail system responds.
 */
export function canSelfCheck(
  selfChecks: readonly ReferenceSelfCheck[],
  targetDomain: string | null,
  backing: Pick<Backing, 'references' | 'watched_domains'>,
): boolean {
  if (backing.references.length === 0) return backing.watched_domains >= provingDomainsMin
  return backing.references.some((reference) => answers(selfChecks, reference, targetDomain))
}

/** More than one, because a single message may get lost. */
const newestLooked = 2

const answers = (
  selfChecks: readonly ReferenceSelfCheck[],
  address: string,
  targetDomain: string | null,
): boolean =>
  selfChecks
    .filter(({ reference, domain }) => reference === address && domain !== targetDomain)
    .slice(0, newestLooked)
    .some(({ returned }) => returned)
