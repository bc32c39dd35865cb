/** The problems that break a step of the table in core/evaluation/self-checks. */
import { formatDuration } from '../../../../common/durations.ts'
import type { Impairment, ImpairmentsSeen } from '../impairments.ts'
import { type ProbeProblem, problem, problemKinds, withoutPeriod } from './problem.ts'

type Details = {
  clock_offset_ms: number | null
  inbox_detail?: string | undefined
  abilities?: { relay_problem: string | null } | null
  impairments_seen?: ImpairmentsSeen
}

export const clockText = (offsetMs: number): string =>
  `Its clock is ${formatDuration(Math.abs(offsetMs))} ${offsetMs < 0 ? 'ahead' : 'behind'}.`

const texts = {
  disk_full: 'Its disk is full.',
  disk_failing: 'It cannot write to its disk.',
  runs_twice: 'It runs twice.',
  return_domain_missing: 'Its return domain has no MX or A record.',
  inbox_unreachable: 'No mail can reach its MX.',
  port_25_blocked: 'Its outgoing port 25 is blocked.',
}

export function impaired(code: Impairment, probe: Details): ProbeProblem {
  const since_ms = probe.impairments_seen?.[code] ?? null
  if (code === 'inbox_failing') {
    const quote = probe.inbox_detail || null
    const brief = { forms: ['It cannot receive mail'], quote }
    return problem(code, `It cannot receive mail${quote ? `: ${quote}` : '.'}`, { since_ms, brief })
  }
  if (code === 'relay_failing') {
    const quote = probe.abilities?.relay_problem ?? null
    return problem(code, quote ?? 'Its relay fails.', {
      since_ms,
      brief: { forms: ['It cannot send'], quote },
    })
  }
  const text = code === 'clock_wrong' ? clockText(probe.clock_offset_ms ?? 0) : texts[code]
  const brief = { forms: [withoutPeriod(text)], notes: [problemKinds[code].remedy] }
  return problem(code, text, { since_ms, brief })
}
