/**
 * The maximum time to alert for an outage that begins now, or what is missing for one. It requires locations
 * that can prove their health, a working channel and a contact.
 */

import type { ProbeOutlook } from '../../evaluation/self-checks/outlook.ts'
import { weighFailure } from '../../evaluation/self-checks/rule.ts'
import type { StepState } from '../../evaluation/self-checks/steps.ts'
import type { ChannelKind } from '../../notifications/channels.ts'
import type { SmsDelivery } from '../../notifications/sms/delivery.ts'
import {
  activeLocations,
  boundS,
  type CurrentLocation,
  detectionBoundS,
  evaluationDelayS,
  type Timing,
} from './detection-bound.ts'
import { type Lack, lacks } from './lacks.ts'

/** The facts about the installation, which are the same for all monitors. */
export type Installation = {
  sms: SmsDelivery
  /** Channels for which the operator has set up no account. */
  without_account: readonly ChannelKind[]
  /** Some contact can be alerted without SMS. */
  has_other_channels: boolean
  /** The addresses of the reference servers. */
  references: readonly string[]
  /** The address of the forward mailbox. */
  forward_mailbox?: string | undefined
  watched_domains: number
  /** How long the monitor that has been due longest has waited for its evaluation. */
  evaluation_lag_s: number
}

export type ReferenceSelfCheck = { reference: string; domain: string; returned: boolean }

export type TimedLocation = CurrentLocation & {
  /** The present state of the steps that its tests depend on. */
  steps: readonly StepState[]
}

/** The steps of the escalation policy, and how each can notify somebody; null: there is no policy. */
export type Reach =
  readonly { after_s: number; has_phone: boolean; channels?: readonly ChannelKind[] }[] | null

export type TimeToAlert = {
  /** The maximum while all assigned locations are healthy. */
  contract_s: number
  /** Null: `lacks` says why. */
  now_s: number | null
  lacks: Lack[]
}

export function timeToAlert(
  monitor: Timing & { pending: boolean; paused?: boolean },
  locations: readonly TimedLocation[],
  reach: Reach,
  installation: Installation,
): TimeToAlert {
  const firstS = firstAlertS(workingSteps(reach, installation))
  const needsSms =
    firstS === null && (reach?.some((step) => step.has_phone) || !installation.has_other_channels)
  // A pending monitor has no verdicts yet, so assume that its locations pass.
  const assumed = monitor.pending
    ? locations.map((location) => ({ ...location, verdict: 'pass' as const }))
    : locations
  const activeBoundS = boundS(monitor, activeLocations(assumed))
  const may_repeat = monitor.quorum === 1 && installation.references.length === 0
  const weightOf = (location: TimedLocation) => weighFailure(location.steps, { may_repeat })
  const counting = assumed.map((location) =>
    ['counts', 'if_repeated'].includes(weightOf(location)) ? location : { ...location, lost: true },
  )
  const needsRetest = assumed.some((location) => weightOf(location) === 'if_repeated')
  const isDirect = (one: TimedLocation) =>
    activeLocations([one]).length > 0 && !one.steps.some(({ step }) => step === 'relay')
  const current = { ...monitor, relayed: !counting.some(isDirect) }
  const provenBoundS = boundS(needsRetest ? { ...current, mode: 'seed' } : current, activeLocations(counting))
  const missing: Record<Lack, boolean> = {
    running: monitor.paused === true,
    policy: reach === null,
    contact: reach !== null && firstS === null && !reach.some((step) => step.has_phone),
    gateway: needsSms && installation.sms === 'console',
    gateway_answer: needsSms && installation.sms === 'failing',
    return: monitor.pending,
    vantages: activeBoundS === null && !monitor.paused,
    proof: activeBoundS !== null && provenBoundS === null,
  }
  const found = lacks.filter((lack) => missing[lack])
  const delayS = evaluationDelayS(installation.evaluation_lag_s)
  return {
    contract_s: contractS(monitor, reach),
    now_s: found.length > 0 || provenBoundS === null ? null : provenBoundS + delayS + (firstS ?? 0),
    lacks: found,
  }
}

export const contractS = (timing: Timing, reach: Reach): number =>
  detectionBoundS(timing) + (firstAlertS(reach) ?? 0)

type Accounts = Pick<Installation, 'sms' | 'without_account'>

/** The steps, without the channels that the installation cannot use. */
function workingSteps(reach: Reach, { sms, without_account }: Accounts): Reach {
  const hasSms = sms === 'gateway' || sms === 'terminal'
  const working = reach?.map(({ after_s, has_phone, channels = [] }) => ({
    after_s,
    has_phone: hasSms && has_phone,
    channels: channels.filter((channel) => !without_account.includes(channel)),
  }))
  return working ?? null
}

export const reachesAnybody = (reach: Reach, accounts: Accounts): boolean =>
  firstAlertS(workingSteps(reach, accounts)) !== null

/** From the opening of the incident until the first step that reaches anybody; null: none does. */
function firstAlertS(reach: Reach): number | null {
  let waitS = 0
  for (const { after_s, has_phone, channels = [] } of reach ?? []) {
    waitS += after_s
    if (has_phone || channels.length > 0) return waitS
  }
  return null
}

/** What can show a probe's steps to work, besides its own checks. */
export function otherSourceOf(
  selfChecks: readonly ReferenceSelfCheck[],
  targetDomain: string | null,
  installation: Pick<Installation, 'references' | 'watched_domains'>,
  hasRelay: boolean,
): ProbeOutlook['other_source'] {
  const hasReferences = installation.references.length > 0
  // A probe with a relay sends its self-checks to its own address, and only after a failure.
  if (!(hasRelay && hasReferences) && !canSelfCheck(selfChecks, targetDomain, installation)) return null
  return hasReferences ? 'reference' : 'pass_elsewhere'
}

/**
 * Without a reference server, this many monitored domains are enough for self-checks, because a test of
 * another domain is then always running.
 */
export const selfCheckDomainsMin = 10

/**
 * Whether the probe can rule out its own fault after a failing test, because a reference server on another
 * mail system responds.
 */
export function canSelfCheck(
  selfChecks: readonly ReferenceSelfCheck[],
  targetDomain: string | null,
  installation: Pick<Installation, 'references' | 'watched_domains'>,
): boolean {
  if (installation.references.length === 0) return installation.watched_domains >= selfCheckDomainsMin
  return installation.references.some((reference) => answers(selfChecks, reference, targetDomain))
}

/** More than one, because a single message may get lost. */
const recentSelfChecks = 2

const answers = (
  selfChecks: readonly ReferenceSelfCheck[],
  address: string,
  targetDomain: string | null,
): boolean =>
  selfChecks
    .filter(({ reference, domain }) => reference === address && domain !== targetDomain)
    .slice(0, recentSelfChecks)
    .some(({ returned }) => returned)
