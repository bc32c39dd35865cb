/** What is known about one probe's setup, and the form of a check. Times are by the database's clock. */
import type { DoctorReport, Reach } from '../../../common/wire/doctor.ts'
import type { Health } from '../../../common/wire/results.ts'
import type { FailureDomain } from '../evaluation/failure-domain.ts'
import type { Impairment } from '../fleet/impairments.ts'
import type { Hosted } from '../fleet/probe-addresses.ts'

export type RefusalCode = 'expired' | 'replaced' | 'used' | 'clock_wrong'
export type EnrolmentRefusal = { code: RefusalCode; address: string | null; at_ms: number }

export type Place = Hosted & FailureDomain & { id: string; name: string }

export type OwnFacts = {
  now_ms: number
  state: 'pending' | 'connected' | 'lost' | 'retired'
  has_valid_token: boolean
  enrolment_refusal: EnrolmentRefusal | null
  takes_requests: boolean
  /** Null if it runs service checks only. */
  return_address: string | null
  return_address_since_ms: number
  /** When it last connected, or its mail settings changed. Earlier checks may no longer hold. */
  changed_ms: number
  health: Health | null
  health_ms: number
  impairments: Impairment[]
  clock_offset_ms: number | null
}

type Asked<Result> = { created_at: number; is_running: boolean; result: Result | null; error: string | null }

export type CheckFacts = OwnFacts & {
  place: Place
  others: readonly Place[]
  doctor: Asked<DoctorReport> | undefined
  /** Another probe's session with this one's inbox. */
  reach: (Asked<Reach> & { from: string }) | undefined
}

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
export const fault = withStatus('fault')
