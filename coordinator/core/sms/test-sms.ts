/** The test SMS: the same text for everybody, and few enough a day to bother nobody. */
import { dayMs } from '../../../common/durations.ts'

/** One SMS in the GSM alphabet. The caller cannot change the text, as it may go to a mistyped number. */
export const testSmsText =
  'TEST: Mailscout monitors e-mail and will send outage alerts to this phone. ' +
  'Nothing is wrong now. Please confirm receipt to your administrator.'

/** One SMS with a link of up to 70 characters. */
export const linkedTestSmsText = (link: string): string =>
  `TEST: Mailscout will send e-mail outage alerts to this phone. Nothing is wrong. Confirm: ${link}`

/** An earlier test of the same phone. `may_have_reached`: a gateway took it, or nobody knows. */
export type EarlierTest = { created_ms: number; may_have_reached: boolean }

/** Per phone in 24 hours, whoever asks. */
export const testsPerDayMax = 3
/**
 * Includes tests that no gateway took: correcting a wrong password takes some tries, but not endlessly many.
 */
const triesPerDayMax = 20

/** When the phone may be tested again; null: now. */
export function testableAgainMs(earlier: readonly EarlierTest[], nowMs: number): number | null {
  const ofToday = earlier
    .filter(({ created_ms }) => created_ms > nowMs - dayMs)
    .toSorted((a, b) => b.created_ms - a.created_ms)
  const limits = [
    ofToday.filter(({ may_have_reached }) => may_have_reached)[testsPerDayMax - 1],
    ofToday[triesPerDayMax - 1],
  ]
  const againMs = limits.flatMap((test) => (test === undefined ? [] : [test.created_ms + dayMs]))
  return againMs.length === 0 ? null : Math.max(...againMs)
}
