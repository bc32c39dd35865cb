import { formatDuration, secondMs } from '../../../../common/durations.ts'
import { type ReadinessId, readinessTitles } from './ids.ts'

export type Named = { id: string; name: string }
export type Some<T> = { count: number; first: T[] }

export type Status = 'ok' | 'warning' | 'failing'

export type ReadinessStep = {
  text: string
  code: string | null
  label: string | null
}

/** A target for a test SMS. `request` is the body for POST /v1/sms-tests. */
export type Testable = {
  name: string
  request: { contact_id?: string; address?: string; gateway?: string }
  /** A test SMS for which nobody has said whether it arrived. */
  unanswered_id: string | null
}

export type ReadinessItem = {
  id: ReadinessId
  status: Status
  /** Nothing is wrong, but the steps would improve the set-up. */
  suggestion: boolean
  title: string
  /** What was found. If the status is not ok, it says what is wrong. */
  finding: string
  /** The effect on alerting during an outage, or null if there is none. */
  consequence: string | null
  steps: ReadinessStep[]
  concerns: Some<Named & { kind: 'monitor' | 'probe' | 'policy' | 'contact' | 'customer' }>
  testable: Testable[]
}

export const item = (
  id: ReadinessId,
  status: Status,
  finding: string,
  more: Partial<Pick<ReadinessItem, 'title' | 'consequence' | 'steps' | 'concerns' | 'testable'>> = {},
): ReadinessItem => ({
  id,
  status,
  suggestion: false,
  title: readinessTitles[id],
  finding,
  consequence: null,
  steps: [],
  concerns: { count: 0, first: [] },
  testable: [],
  ...more,
})

/** For a supported set-up that could be better. */
export const suggestion = (
  id: ReadinessId,
  warning: string,
  more: Parameters<typeof item>[3],
): ReadinessItem => ({ ...item(id, 'ok', warning, more), suggestion: true })

export const step = (
  text: string,
  label: string | null = null,
  code: string | null = null,
): ReadinessStep => ({
  text,
  label,
  code,
})

/** `just now` or `3 min ago`. */
export function ago(atMs: number, nowMs: number): string {
  const agoMs = nowMs - atMs
  return agoMs < 5 * secondMs ? 'just now' : `${formatDuration(agoMs)} ago`
}

/** `a, b and c` */
export function listed(text: readonly string[]): string {
  const last = text.at(-1) ?? ''
  return text.length < 2 ? last : `${text.slice(0, -1).join(', ')} and ${last}`
}

/** The first few by name, and how many more: `a, b and 7 more`. */
export function some(names: readonly string[], count: number): string {
  const more = count - names.length
  return listed(more > 0 ? [...names, `${more} more`] : names)
}

export const plural = (count: number, one: string, many = `${one}s`): string =>
  `${count} ${count === 1 ? one : many}`

/** Also the values of the metric `mailscout_unready`. */
export const severity = { ok: 0, warning: 1, failing: 2 }
