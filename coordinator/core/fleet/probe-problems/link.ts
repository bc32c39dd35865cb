/** Why a probe has not enrolled, or runs no tests that count. */
import { dayMs, minuteMs } from '../../../../common/durations.ts'
import { batchAgeMsMax, clockToleranceMs } from '../../../../common/limits.ts'
import { isTooOld } from '../../../../common/wire/versions.ts'
import { type BuiltInStatus, builtInProbeId } from '../../operations/built-in.ts'
import { ago } from '../../operations/readiness/item.ts'
import { disabling, impairmentAmong } from '../impairments.ts'
import { linkRefusals } from '../link-refusal.ts'
import type { ProbeFact, RefusalCode, Surroundings } from '../probe-fact.ts'
import { impaired } from './impaired.ts'
import { type ProbeProblem, problem, problemKinds, runDoctor } from './problem.ts'
import { tooOldProblem } from './too-old.ts'

/** The problem that keeps an enrolled probe from working at all. Nothing can then be told about its parts. */
export function overallProblemOf(probe: ProbeFact, around: Surroundings): ProbeProblem | undefined {
  const since_ms = probe.last_seen_ms
  if (probe.id === builtInProbeId && around.built_in?.state === 'failed')
    return stoppedProblem(around.built_in)
  if (probe.state === 'pending') return undefined
  if (probe.needs_new_token)
    return problem('needs_token', 'The root key was replaced, so it needs a new token.')
  const code = impairmentAmong(probe, disabling) ?? (isCutOffByClock(probe) ? 'clock_wrong' : undefined)
  if (code !== undefined) return impaired(code, probe)
  const ofBuiltIn = probe.id === builtInProbeId ? { remedy: runDoctor } : {}
  const offline = since_ms === null ? 'It enrolled, but has never connected.' : 'It is offline.'
  if (probe.state === 'lost')
    return { ...(refusedLink(probe, around) ?? problem('offline', offline, ofBuiltIn)), since_ms }
  return probe.impairments.includes('runs_twice') ? impaired('runs_twice', probe) : undefined
}

export const stoppedProblem = ({ problem: quote }: BuiltInStatus): ProbeProblem =>
  problem('stopped', `It has stopped: ${quote}`, { brief: { forms: ['It has stopped'], quote } })

/** Beyond these offsets, the coordinator rejects what the probe signs. */
const isCutOffByClock = ({ state, clock_offset_ms: offsetMs }: ProbeFact): boolean =>
  state === 'lost' &&
  offsetMs !== null &&
  (-offsetMs > clockToleranceMs || offsetMs > batchAgeMsMax + clockToleranceMs)

/** Longer than a refused probe waits before it tries again. */
const knocksWithinMs = 15 * minuteMs

function refusedLink({ link_refusal: refusal, state, version }: ProbeFact, { now_ms }: Surroundings) {
  if (refusal === null || now_ms - refusal.at_ms > knocksWithinMs) return undefined
  if (refusal.code === 'version_unsupported' && isTooOld(version)) return tooOldProblem(version)
  const { reason, remedy } = linkRefusals[refusal.code]
  const who = state === 'connected' ? 'Another process with its identity' : 'It'
  const text = `${who} tries to connect${from(refusal)}, and is refused: ${reason}.`
  return problem('refused', text, {
    reason,
    remedy,
    brief: { forms: [`It is refused: ${reason}`, 'It is refused'] },
  })
}

const from = ({ address }: { address: string | null }): string => (address === null ? '' : ` from ${address}`)

const newCommand = problemKinds.enrollment.remedy

const enrollmentRefusals: Record<RefusalCode, { reason: string; remedy: string }> = {
  expired: { reason: 'its token had expired', remedy: newCommand },
  replaced: {
    reason: 'its token had been replaced',
    remedy: 'Only the newest command for this probe works.',
  },
  used: { reason: 'its token had already been used', remedy: 'Each host needs a probe of its own: add one.' },
  clock_wrong: {
    reason: "the host's clock is wrong",
    remedy: 'Run "timedatectl set-ntp true" there, and then the command again.',
  },
}

/** For a probe that has enrolled, a refused attempt was another host's, and matters only for a while. */
export function refusedAttemptsOf(probe: ProbeFact, around: Surroundings): ProbeProblem[] {
  const { state, has_valid_token, enrolment_refusal: refusal } = probe
  const isPending = state === 'pending'
  const grade = isPending ? {} : ({ severity: 'note', consequence: 'That host runs no tests.' } as const)
  const found: ProbeProblem[] = []
  const knock = state === 'lost' ? undefined : refusedLink(probe, around)
  if (knock) found.push({ ...knock, ...grade })
  if (isPending && !has_valid_token && refusal?.code !== 'expired')
    found.push(problem('enrollment', 'Its enrollment token has expired.'))
  if (refusal !== null && (isPending || around.now_ms - refusal.at_ms <= dayMs)) {
    const { reason, remedy } = enrollmentRefusals[refusal.code]
    const text = `An enrollment${from(refusal)} was refused ${ago(refusal.at_ms, around.now_ms)}: ${reason}.`
    found.push(problem('enrollment', text, { remedy, since_ms: refusal.at_ms, ...grade }))
  }
  return found
}
