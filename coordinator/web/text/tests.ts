/** What happened in a test, or in several, in words. */
import type { Kind } from '../../../common/monitor-types/kinds.ts'
import {
  type Course,
  courseOf,
  failedTime,
  hasFailed,
  isRunning,
  type ShownTest,
} from '../charts/shown-tests.ts'
import { clockTime, zonedTime } from './time.ts'
import { type Mark, outcomeMark } from './verdicts.ts'

/** `Unreachable from 04:24:10 to 04:31:40 UTC, then passed`. Null if no failed attempt is known. */
export function attemptsText(test: ShownTest, kind: Kind): string | null {
  const failed = failedTime(test)
  if (failed === null) return null
  const { outcome, fromMs, toMs } = failed
  const { word } = outcomeMark(outcome, kind)
  const how = word.charAt(0).toUpperCase() + word.slice(1)
  if (isRunning(test)) return `${how} since ${zonedTime(fromMs, true)}, still retrying`
  const when =
    toMs - fromMs < 1000
      ? `at ${zonedTime(fromMs, true)}`
      : `from ${clockTime(fromMs, true)} to ${zonedTime(toMs, true)}`
  if (test.outcome === outcome) return `${how} ${when}`
  const ending = courseOf(test) === 'retried' ? 'passed' : outcomeMark(test.outcome, kind).word
  return `${how} ${when}, then ${ending}`
}

/** For a tooltip. */
export const testText = (test: ShownTest, kind: Kind): string =>
  attemptsText(test, kind) ??
  `${zonedTime(test.started_at)}: ${isRunning(test) ? 'still running' : outcomeMark(test.outcome, kind).word}`

export function testMark(test: ShownTest, kind: Kind): Mark {
  const attempts = attemptsText(test, kind)
  if (isRunning(test))
    return attempts === null
      ? { tone: 'warn', shape: 'ring', word: 'running', meaning: 'The test has not ended yet.' }
      : { tone: 'bad', shape: 'alert', word: 'retrying', meaning: `${attempts}.` }
  if (courseOf(test) !== 'retried') return outcomeMark(test.outcome, kind)
  return { tone: 'warn', shape: 'half', word: 'passed on retry', meaning: `${attempts}.` }
}

const counted: readonly (readonly [Course, string])[] = [
  ['failed', 'failed'],
  ['failing', 'failing and still retrying'],
  ['retried', 'passed after failed attempts'],
  ['running', 'still running'],
]

/** `2 failed, 1 still running`. It says `none failed` only if no attempt has. */
export function failuresText(tests: readonly ShownTest[]): string {
  const byCourse = Map.groupBy(tests, courseOf)
  const counts = counted.flatMap(([course, words]) => {
    const count = byCourse.get(course)?.length
    return count === undefined ? [] : `${count} ${words}`
  })
  return [...(tests.some(hasFailed) ? [] : ['none failed']), ...counts].join(', ')
}
