/** A monitor's history as text. */
import { amount, measured, several } from '../../core/text/numbers.ts'
import type { Figures, Gap } from '../api/resources.ts'
import { howLong, timeOf } from './time.ts'
import type { Mark } from './verdicts.ts'

export const gapMarks: Record<Gap['reason'], Mark> = {
  down: { tone: 'bad', shape: 'cross', word: 'down', meaning: 'A confirmed outage.' },
  unconfirmed: {
    tone: 'unsure',
    shape: 'question',
    word: 'unconfirmed',
    meaning: 'Too few healthy probes to determine the status.',
  },
  no_tests: {
    tone: 'warn',
    shape: 'dots',
    word: 'unobserved',
    meaning: 'No probe reported results for this time.',
  },
  maintenance: { tone: 'idle', shape: 'pause', word: 'maintenance', meaning: 'Alerts were suppressed.' },
  paused: { tone: 'idle', shape: 'pause', word: 'paused', meaning: 'No tests ran.' },
  pending: { tone: 'idle', shape: 'ring', word: 'pending', meaning: 'No test had passed yet.' },
  not_created: { tone: 'idle', shape: 'dash', word: 'no data', meaning: 'The monitor did not exist yet.' },
}

export const figuresText = ({ tests, failed, p50_ms, p95_ms, p99_ms }: Figures): string =>
  `${several(tests, 'test')}, ${failed === 0 ? 'none' : amount(failed)} failed` +
  (p50_ms === null
    ? ''
    : `; median ${measured(p50_ms)}, 95 % within ${measured(p95_ms)}, 99 % within ${measured(p99_ms)}`)

/** How long each gap reason applied between the two times, worst first. */
export function gapsBetween(gaps: readonly Gap[], fromMs: number, toMs: number) {
  const shared = ({ from, to }: Gap) =>
    Math.max(0, Math.min(toMs, timeOf(to)) - Math.max(fromMs, timeOf(from)))
  return Object.entries(gapMarks).flatMap(([reason, { tone, word }]) => {
    const ms = gaps.reduce((sum, gap) => sum + (gap.reason === reason ? shared(gap) : 0), 0)
    return ms === 0 ? [] : { tone, ms, text: ms === toMs - fromMs ? word : `${word} for ${howLong(ms)}` }
  })
}
