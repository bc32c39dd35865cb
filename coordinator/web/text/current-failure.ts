/** Text on a monitor that is failing, but has no incident yet. */
import type { Monitor } from '../api/resources.ts'
import { clockTime } from './time.ts'
import type { Mark } from './verdicts.ts'

export function currentFailureMark({ current_failure }: Monitor): Mark | null {
  if (!current_failure) return null
  const { since, outcome, text, regions, greylisting, alerts_at } = current_failure
  const sentences = [
    `Since ${clockTime(since)}, from ${regions.join(', ')}: ${text}`,
    ...(greylisting ? ['This may be greylisting, so the alert waits longer'] : []),
    ...(alerts_at === null ? [] : [`If it lasts, the alert goes out by ${clockTime(alerts_at)}`]),
  ]
  return {
    tone: 'warn',
    shape: 'clock',
    word: greylisting || outcome === 'deferred' ? 'Deferred' : 'Retrying',
    meaning: `${sentences.join('. ')}.`,
  }
}
