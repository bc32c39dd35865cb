/** What is known about one probe's setup, and the form of a check. */
import type { FailureDomain } from '../../evaluation/failure-domain.ts'
import type { Hosted } from '../probe-addresses.ts'
import type { ProbeFact, Surroundings } from '../probe-fact.ts'

export type Place = Hosted & FailureDomain & { id: string; name: string }

export type Placed = { place: Place; others: readonly Place[] }
export type CheckFacts = ProbeFact & Surroundings & Placed

export type ProbeCheck = {
  check: string
  status: 'ok' | 'note' | 'fault'
  text: string
  remedy: string | null
}

const withStatus =
  (status: ProbeCheck['status']) =>
  (check: string, text: string, remedy: string | null = null): ProbeCheck => ({ check, status, text, remedy })

export const ok = withStatus('ok')
export const note = withStatus('note')
