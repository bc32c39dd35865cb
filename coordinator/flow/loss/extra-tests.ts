/** Requests a monitor's next extra test, if one is due. */
import { jobStartMsMax } from '../../../common/limits.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { type ExtraTests, extraGapMs, nextExtraTest, startExtraTests } from '../../core/loss/extra-tests.ts'
import type { LossReview } from '../../core/loss/review.ts'
import { announce } from '../../store/db/announce.ts'
import { type ClaimedMonitor, insertJobs } from '../../store/evaluation/evaluation.ts'
import { listUsableProbes, readSpareTests } from '../../store/loss/extra-tests.ts'
import type { Transaction } from '../context.ts'

export async function runExtraTests(
  { sql, runtime, settings }: Transaction,
  monitor: ClaimedMonitor,
  before: ExtraTests,
  { extra_tests, messages }: LossReview,
): Promise<{ extra: ExtraTests; wake_ms: number | null }> {
  const { customer_id, monitor_id, rules, now_ms } = monitor
  if (extra_tests === 'stop' || extraGapMs(rules) === null)
    return { extra: { ...before, left: 0 }, wake_ms: null }
  const probeIds = await listUsableProbes(sql, monitor)
  const hosts = [...new Set(messages.flatMap(({ mx, server_name }) => mx ?? server_name ?? []))]
  const planned =
    extra_tests === 'start'
      ? startExtraTests(
          before,
          await readSpareTests(sql, monitor, probeIds, hosts, settings.forwardMailbox),
          now_ms,
        )
      : before
  const { probe_id, ...next } = nextExtraTest(planned, rules, probeIds, now_ms)
  if (probe_id !== null) {
    // A probe runs a job of this cause as exactly one message, without a follow-up.
    await insertJobs(sql, [{ id: uuidv7(runtime), customer_id, monitor_id, probe_id }], 'open', jobStartMsMax)
    await announce(sql, 'probe', { probe_id })
  }
  return next
}
