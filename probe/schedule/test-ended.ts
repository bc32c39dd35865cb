/** Handles the end of a test, which may lead to a re-test or another self-check. */

import type { Logger } from '../../common/log.ts'
import { isFailure } from '../../common/outcomes.ts'
import type { Forwards } from '../forwards/forwards.ts'
import type { LateCopies } from '../runner/late-copies.ts'
import type { MailAccess } from '../runner/mail-access.ts'
import type { RunningTests } from '../runner/running-tests.ts'
import { isMailboxControl, isRelayed, type RunningTest } from '../runner/test-order.ts'
import type { AfterCommit } from '../store.ts'
import type { Sequences } from './retest-sequences.ts'
import type { SelfCheckRounds } from './self-checks.ts'

type Parts = {
  access: MailAccess
  forwards: Forwards
  selfChecks: SelfCheckRounds
  tests: RunningTests
  lateCopies: LateCopies
  sequences: Sequences
  logger: Logger
}

export function testEnded(parts: Parts, { order, state }: RunningTest, afterCommit: AfterCommit): void {
  const { forwards, selfChecks, lateCopies, sequences, logger } = parts
  const { ending, startedAt } = state
  if (isMailboxControl(order)) {
    afterCommit(() => forwards.controlEnded(order.id, state))
    return
  }
  if (state.course.forwarded && state.back !== null) afterCommit(() => forwards.forwardArrived())
  if (order.kind === 'control') afterCommit(() => selfChecks.ended(order.id, state.back !== null))
  if (isRelayed(order) && !state.mailChanged) afterCommit(() => relayedEnded(parts, { order, state }))
  if (ending === null || order.kind === 'control') return
  const { id, plan } = order
  const level = isFailure(ending.outcome) ? 'info' : 'debug'
  const about = { test: id, monitor: plan.monitor_id, outcome: ending.outcome, ...ending.detail }
  if (order.kind === 'route') {
    logger[level]({ ...about, ...order.route }, 'per-MX check ended')
  } else {
    const { cause, attempt } = order
    logger[level]({ ...about, cause }, 'test ended')
    const test = { id, monitorId: plan.monitor_id, cause, attempt, startedAt, ending }
    lateCopies.ended(id, state)
    sequences.testEnded(test, plan, afterCommit)
  }
}

function relayedEnded({ access, tests }: Parts, { order, state }: RunningTest): void {
  const returned = state.back !== null
  if (returned || order.kind === 'control') access.relay()?.noteDelivery(returned)
  if (order.kind === 'control')
    tests.reportRelayed({ kind: 'control_ended', startedMs: state.startedAt.monotonicMs, returned })
}
