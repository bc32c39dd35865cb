/** How a monitor's locations fail at present, for the warnings that quote it. */

import { isPass } from '../evaluation/verdict.ts'
import { causeOfTest } from '../incidents/cause.ts'
import { causeBrief } from '../incidents/cause-brief.ts'
import type { CauseFacts } from '../incidents/cause-facts.ts'
import { causeText } from '../incidents/cause-text.ts'
import { serviceOf } from '../incidents/failure-table.ts'
import { shortestOf } from '../notifications/brief.ts'
import type { Location, MonitorEvidence } from './evidence.ts'
import type { LocalWarning } from './kind.ts'

export type FailedTest = Location & { cause: CauseFacts }

/** Newest first. */
export function failedTests({ tests, settings }: MonitorEvidence): FailedTest[] {
  if (settings === undefined) return []
  const { kind, timeout_s } = settings
  return tests
    .filter(({ outcome }) => !isPass(outcome))
    .toSorted((a, b) => b.finished_ms - a.finished_ms)
    .map(({ probe_id, region, outcome, detail }) => ({
      probe_id,
      region,
      cause: causeOfTest({ service: serviceOf(kind), outcome, detail, late: null }, timeout_s).facts,
    }))
}

/** A new target has no tests yet, and its warning goes on quoting the `known` ones. */
export const failedTestsOr = (evidence: MonitorEvidence, known: FailedTest[] = []): FailedTest[] =>
  evidence.tests.length === 0 ? known : failedTests(evidence)

/** For the middle of a text, so it has no full stop. */
export const newestFailure = ([newest]: readonly FailedTest[]): string =>
  newest === undefined ? 'no probe has reported a result' : causeText(newest.cause).replace(/\.$/, '')

/** Describes the warning once for each location, by that location's failure alone. */
export const byFailure =
  <Facts extends { failures: FailedTest[] }>(describe: (facts: Facts) => string) =>
  (facts: Facts): LocalWarning[] =>
    facts.failures.map((failure) => ({ ...failure, text: describe({ ...facts, failures: [failure] }) }))

/** The newest failure as a sentence of an SMS. */
export function failureNote([newest]: readonly FailedTest[]): string[] {
  const brief = newest && causeBrief(newest.cause)
  return brief ? [`Cause: ${shortestOf(brief)}`] : []
}
