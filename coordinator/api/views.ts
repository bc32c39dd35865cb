import type { Static } from 'typebox'
import { isoTime } from '../../common/durations.ts'
import { isReturnAddress } from '../../common/wire/abilities.ts'
import type { FailedAttempt } from '../../common/wire/results.ts'
import { numberOf } from '../channels/voice/account.ts'
import type { Probe } from '../contract/fleet/probes.ts'
import type { Place, Result } from '../contract/history/results.ts'
import type { Notification } from '../contract/notifications/notifications.ts'
import { failsWidely } from '../core/evaluation/self-checks/fails-widely.ts'
import { has } from '../core/fleet/impairments.ts'
import { addressesOf } from '../core/fleet/probe-addresses.ts'
import { impaired } from '../core/fleet/probe-problems/impaired.ts'
import { showHops } from '../core/history/hops.ts'
import type { Legs } from '../core/history/legs.ts'
import { classify } from '../core/incidents/failure-table.ts'
import { probeExcesses, probeVolume } from '../core/monitors/quotas/probe-quota.ts'
import { quotaWarnings } from '../core/monitors/setting-warnings.ts'
import { holdTexts } from '../core/notifications/held.ts'
import type { ProbeRow } from '../store/fleet/probes.ts'
import type { ResultRow } from '../store/history/results.ts'
import type { NotificationRow } from '../store/notifications/notifications.ts'
import { etagOf } from './etag.ts'

export const isoOrNull = (ms: number | null): string | null => (ms === null ? null : isoTime(ms))

/** `legs` holds the delivery and return times of a late reply, or null if they are unknown. */
export const showResult = (row: ResultRow, legs: Legs | null): Static<typeof Result> => ({
  id: row.id,
  monitor_id: row.monitor_id,
  probe_id: row.probe_id,
  region: row.region,
  cause: row.cause,
  generation: row.generation,
  attempt: row.attempt,
  slot_at: isoOrNull(row.slot_at),
  started_at: isoTime(row.started_at),
  sent_at: isoOrNull(row.sent_at),
  returned_at: isoOrNull(row.returned_at),
  outcome: row.outcome,
  last_failed_attempt: showAttempt(row.detail.last_failed_attempt),
  rtt_ms: row.rtt_ms,
  stages: row.stages,
  hops: showHops(row.detail.hops ?? []),
  stamp_at: isoOrNull(row.stamp_at),
  clock_offset_ms: row.clock_offset_ms,
  late_returned_at: isoOrNull(row.late_returned_at),
  place: placeOf(row, legs),
  detail: plainDetail(row.detail),
})

const plainDetail = ({ hops, last_failed_attempt, other_failed_attempt, ...detail }: ResultRow['detail']) =>
  detail

const showAttempt = (attempt: FailedAttempt | undefined) =>
  attempt === undefined ? null : { outcome: attempt.outcome, started_at: isoTime(attempt.started_at) }

function placeOf({ outcome, detail, late_rtt_ms }: ResultRow, legs: Legs | null): Static<typeof Place> {
  const late = late_rtt_ms === null ? null : { rtt_ms: late_rtt_ms, legs }
  return classify({ outcome, detail, late })?.stage ?? null
}

export const showNotification = ({
  recipient: _,
  hold,
  ...row
}: NotificationRow): Static<typeof Notification> => ({
  ...row,
  address: numberOf(row.address),
  first_due_at: isoTime(row.first_due_at),
  due_at: isoTime(row.due_at),
  accepted_at: isoOrNull(row.accepted_at),
  hold: hold && { reason: hold, until: isoTime(row.due_at) },
  last_error: hold === null ? row.last_error : holdTexts[hold],
})

export const showProbe = (row: ProbeRow): Probe => ({
  id: row.id,
  name: row.name,
  region: row.region,
  asn: row.asn,
  provider: row.provider,
  return_address:
    row.return_address !== null && isReturnAddress(row.return_address) ? row.return_address : null,
  addresses: addressesOf(row),
  state: row.retired_at === null ? row.link : 'retired',
  drained_until: isoOrNull(row.drained_until),
  health: row.health,
  ...showFitness(row),
  clock_offset_ms: row.clock_offset_ms,
  fails_widely: failsWidely(row),
  ...showQuotas(row),
  last_seen_at: isoOrNull(row.last_seen_at),
  version: row.version,
  etag: etagOf([row.name, row.region, row.asn, row.provider]),
  created_at: isoTime(row.created_at),
})

function showFitness(row: ProbeRow): Pick<Probe, 'abilities' | 'impairments'> {
  const abilities = row.health?.abilities ?? null
  const details = { ...row.health, clock_offset_ms: row.clock_offset_ms }
  const codes = row.retired_at === null && row.enrolled_at !== null ? row.impairments : []
  return {
    abilities: abilities && has(row, 'port_25_blocked') ? { ...abilities, port_25: 'blocked' } : abilities,
    impairments: codes.map((code) => {
      const { text, remedy } = impaired(code, details)
      return { code, text, remedy }
    }),
  }
}

function showQuotas({ health, ...row }: ProbeRow): Pick<Probe, 'messages_per_day' | 'warnings'> {
  const probe = {
    ...row,
    relay: health?.abilities?.relay ?? null,
    inbox_source: health?.inbox_source ?? null,
  }
  return {
    messages_per_day: probeVolume(probe),
    warnings: quotaWarnings('probe_quota', probeExcesses(probe)),
  }
}
