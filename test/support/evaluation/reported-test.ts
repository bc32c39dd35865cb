/** A story's test with the self-checks around it, as the input of the production table. */
import {
  type FailedTestContext,
  noOtherTests,
  type SelfCheck,
} from '../../../coordinator/core/evaluation/self-checks/record.ts'
import { readSteps } from '../../../coordinator/core/evaluation/self-checks/table.ts'
import type { TestFact } from '../../../coordinator/core/evaluation/verdict.ts'
import type { Fate } from './setting.ts'

/** Whether the probe's own side worked at these times. `byPeers`: there is no reference server. */
type Checks = { atEnd: boolean; slowMs: number; atSlowMark: boolean; byPeers: boolean }

const boot_id = 'boot'
const domain = 'customer.example'
const monitor = {
  kind: 'roundtrip',
  target: { address: `scout@${domain}` },
  domain,
  port: null,
  trouble_since_ms: 0,
} as const

export class ReportedTest {
  readonly #failure: FailedTestContext
  #fact: TestFact

  constructor(ended: Omit<TestFact, 'steps'>, fate: Fate, checks: Checks) {
    const { outcome, started_ms, finished_ms } = ended
    const isClosed = fate === 'closed'
    const test = {
      outcome,
      stage: null,
      started_ms,
      finished_ms,
      boot_id,
      started_uptime_ms: started_ms,
      finished_uptime_ms: finished_ms,
      ...(checks.byPeers && checks.atEnd && !isClosed && { peer_check: 'passed' as const }),
      ...(isClosed && { port: 993, network_ok: true }),
    }
    const other = { domain: 'other.example', outcome, port: 993, boot_id, started_uptime_ms: finished_ms }
    const record = {
      ...noOtherTests,
      selfChecks: checks.byPeers ? [] : selfChecksOf(finished_ms, checks),
      failures: isClosed ? [other] : [],
      impaired: [],
      peer_message_ms: 0,
    }
    this.#failure = { test, record, monitor }
    this.#fact = { ...ended, steps: readSteps(this.#failure) }
  }

  /** `passMs`: the start of the probe's newest message to another domain that came back. */
  factAfter(passMs: number | null, fails_widely: boolean): TestFact {
    const { record } = this.#failure
    const isNewPass = record.returns.length === 0 && passMs !== null && passMs >= this.#fact.started_ms
    if (!isNewPass && fails_widely === (record.fails_widely ?? false)) return this.#fact
    const returns = isNewPass
      ? [{ domain: 'reference.example', boot_id, started_uptime_ms: passMs, reached: null }]
      : record.returns
    this.#failure.record = { ...record, returns, fails_widely }
    this.#fact = { ...this.#fact, steps: readSteps(this.#failure) }
    return this.#fact
  }
}

function selfChecksOf(finishedMs: number, { atEnd, slowMs, atSlowMark }: Checks): SelfCheck[] {
  const selfCheck = (started_uptime_ms: number, hasPassed: boolean): SelfCheck => ({
    reference: 'scout@reference.example',
    domain: 'reference.example',
    boot_id,
    started_uptime_ms,
    outcome: hasPassed ? 'ok' : 'unreachable',
    beside: [],
    reached: null,
    dead: false,
  })
  return [
    ...(slowMs < finishedMs && !atSlowMark ? [selfCheck(slowMs, false)] : []),
    selfCheck(finishedMs + 1, atEnd),
  ]
}
