/**
 * The tests of one location, and which of them an evaluation reads: an in-memory version of the query in
 * coordinator/store/evaluation/tests.ts.
 */

import type { OwnTest } from '../../coordinator/core/evaluation/self-checks/record.ts'
import { needsSteps } from '../../coordinator/core/evaluation/self-checks/table.ts'
import type { TestFact } from '../../coordinator/core/evaluation/verdict.ts'
import type { TimedTest } from '../../coordinator/core/history/outage-end.ts'

/** `toldMs`: the start by the probe's own clock. `own`: the test as only its probe knows it. */
export type ToldTest = {
  fact: TestFact
  toldMs: number
  own: OwnTest
  acceptedMs?: number | null
  failedAttempt?: TimedTest['failed_attempt']
}

const clockMarginMs = 10_000
const testsKept = 120

/** Evaluations read the tests far more often than they change, so they are kept in reading order. */
export class ToldTests {
  readonly #inOrder: ToldTest[] = []
  readonly #newestFirst: ToldTest[] = []
  readonly #unproved: ToldTest[] = []

  /** In the order of their arrival. */
  get all(): readonly ToldTest[] {
    return this.#inOrder
  }

  add(test: ToldTest): void {
    const older = this.#newestFirst.findIndex(({ toldMs }) => toldMs < test.toldMs)
    this.#newestFirst.splice(older < 0 ? this.#newestFirst.length : older, 0, test)
    this.#inOrder.push(test)
    if (needsSteps(test.own)) this.#unproved.push(test)
    const dropped = this.#inOrder.length > testsKept ? this.#inOrder.shift() : undefined
    if (dropped === undefined) return
    this.#newestFirst.splice(this.#newestFirst.lastIndexOf(dropped), 1)
    if (this.#unproved[0] === dropped) this.#unproved.shift()
  }

  /** Updates the failed tests with new evidence of the probe's health. */
  prove(stepsOf: (test: OwnTest) => TestFact['steps']): void {
    for (const test of this.#unproved) test.fact = { ...test.fact, steps: stepsOf(test.own) }
  }

  /**
   * Returns the newest five by reported time, ignoring those in the probe's future, and up to 60 since the
   * confirmation round began, by corrected time. `lacksMs` is the known offset of the probe's clock.
   * Nothing is older than the last plain pass that was over by `passBeforeMs`.
   */
  read({
    nowMs,
    lacksMs,
    sinceMs,
    passBeforeMs,
    periodS,
    timeoutS,
  }: {
    nowMs: number
    lacksMs: number
    sinceMs: number
    passBeforeMs: number | null
    periodS: number
    timeoutS: number
  }): TestFact[] {
    const tests = this.#newestFirst
    const askedMs = sinceMs - (periodS + 300) * 1000 - Math.max(lacksMs, 0)
    const fromMs = Number.isFinite(sinceMs) ? askedMs : nowMs - (6 * periodS + timeoutS + 300) * 1000
    const countMax = Number.isFinite(sinceMs) ? 60 : 5
    const first = tests.findIndex(({ toldMs }) => toldMs <= nowMs - lacksMs + clockMarginMs)
    const beforeAsked = tests.findIndex(({ toldMs }) => toldMs < askedMs)
    const isLastPass = ({ fact, toldMs }: ToldTest) =>
      fact.outcome === 'ok' &&
      ['slot', 'open'].includes(fact.cause) &&
      fact.first_test_id === null &&
      fact.finished_ms <= (passBeforeMs ?? Number.NEGATIVE_INFINITY) &&
      toldMs >= fromMs &&
      Math.abs(fact.started_ms - toldMs - lacksMs) < 1000
    const lastPass = tests.findIndex(isLastPass)
    const read = new Set(
      lastPass >= 0 && lastPass + 1 < countMax
        ? tests.slice(0, lastPass + 1)
        : [
            ...tests.slice(0, 5),
            ...(first < 0 ? [] : tests.slice(first, first + 5)),
            ...tests.slice(0, Math.min(60, beforeAsked < 0 ? tests.length : beforeAsked)),
          ],
    )
    return [...read].map(({ fact }) => fact).sort((a, b) => b.started_ms - a.started_ms)
  }
}
