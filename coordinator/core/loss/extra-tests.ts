/** After a loss, a monitor with follow-up tests sends a few more messages than its interval would. */
import { dayMs, hourMs, minuteMs } from '../../../common/durations.ts'
import { followUpTimes } from '../../../common/follow-up.ts'
import type { MonitorRules } from '../evaluation/evidence.ts'
import type { SpareTests } from '../monitors/quotas/spare-tests.ts'

/** `asked_ms`: when those of the last day were requested, oldest first. */
export type ExtraTests = { left: number; asked_ms: number[] }

const perLoss = 8
const perDay = 24

/** Null if the monitor gets no extra tests: it has no follow-ups, or tests that often anyway. */
export function extraGapMs(rules: MonitorRules): number | null {
  const times = followUpTimes(rules)
  if (times === null) return null
  const gapMs = Math.max(minuteMs, times.overdueS * 1000)
  return gapMs < (rules.period_s * 1000) / rules.vantages ? gapMs : null
}

export function startExtraTests(before: ExtraTests, spare: SpareTests, nowMs: number): ExtraTests {
  const today = before.asked_ms.filter((atMs) => atMs > nowMs - dayMs)
  const thisHour = today.filter((atMs) => atMs > nowMs - hourMs)
  const allowed = Math.min(Math.min(perDay, spare.per_day) - today.length, spare.per_hour - thisHour.length)
  return { left: Math.max(0, Math.min(perLoss, allowed)), asked_ms: today }
}

/** `probe_id`: the location to ask now, if any. They take turns. */
export function nextExtraTest(
  before: ExtraTests,
  rules: MonitorRules,
  probeIds: readonly string[],
  nowMs: number,
): { extra: ExtraTests; probe_id: string | null; wake_ms: number | null } {
  const gapMs = extraGapMs(rules)
  const probe_id = probeIds[before.asked_ms.length % probeIds.length]
  if (before.left === 0 || gapMs === null || probe_id === undefined)
    return { extra: { ...before, left: 0 }, probe_id: null, wake_ms: null }
  const dueMs = (before.asked_ms.at(-1) ?? 0) + gapMs
  if (nowMs < dueMs) return { extra: before, probe_id: null, wake_ms: dueMs }
  const extra = { left: before.left - 1, asked_ms: [...before.asked_ms, nowMs] }
  return { extra, probe_id, wake_ms: extra.left > 0 ? nowMs + gapMs : null }
}
