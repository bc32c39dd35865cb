/**
 * When the installation steps request a test, so that nobody has to press a button after installing the
 * responder. Until then every message is rejected or lost, so their number is limited. Pure.
 */
import { minuteMs, secondMs } from '../../../common/durations.ts'

export type Pace = {
  shownMs: number
  /** When a command was last copied. The installation usually follows within seconds. */
  copiedMs: number | null
  /** When the user last came back to the page, perhaps from the terminal. */
  returnedMs: number | null
  requestedMs: number | null
  requests: number
}

/** `isPrompted`: something that the user did suggests that the responder is installed now. */
export type SetupTest = { atMs: number; isPrompted: boolean }

const afterCopyMs = [15, 30, 60].map((seconds) => seconds * secondMs)
const gapMsMin = 15 * secondMs
/** As often as the API allows a requested test in the long run. */
const repeatMs = minuteMs
const repeatsForMs = 30 * minuteMs
/** Well below a customer's hourly allowance at a relay. After that, only the scheduled tests run. */
export const requestsMax = 45

export const startPace = (nowMs: number): Pace => ({
  shownMs: nowMs,
  copiedMs: null,
  returnedMs: null,
  requestedMs: null,
  requests: 0,
})

/** Null if none is due. A monitor that has passed before is tested only after a command was copied. */
export function nextSetupTest(pace: Pace, isPending: boolean): SetupTest | null {
  const { shownMs, copiedMs, returnedMs, requestedMs, requests } = pace
  if (requests >= requestsMax) return null
  const lastMs = requestedMs ?? shownMs
  const promptedMs = [
    ...(copiedMs === null ? [] : afterCopyMs.map((afterMs) => copiedMs + afterMs)),
    ...(isPending && returnedMs !== null ? [returnedMs] : []),
  ].filter((atMs) => atMs > lastMs)
  const startMs = copiedMs ?? shownMs
  const repeatedMs = Math.max(lastMs, startMs) + repeatMs
  const isRepeated = isPending && repeatedMs <= startMs + repeatsForMs
  const due = [
    ...promptedMs.map((atMs) => ({ atMs: Math.max(atMs, lastMs + gapMsMin), isPrompted: true })),
    ...(isRepeated ? [{ atMs: repeatedMs, isPrompted: false }] : []),
  ]
  return due.toSorted((a, b) => a.atMs - b.atMs)[0] ?? null
}
