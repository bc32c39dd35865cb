import { expect, test } from 'vitest'
import { minuteMs } from '../../../common/durations.ts'
import {
  decideHold,
  type QueuedWarning,
  type RelatedOutage,
} from '../../../coordinator/core/warnings/outage-hold.ts'

const usual: QueuedWarning = {
  kind: 'mx',
  urgency: 'high',
  facts: {},
  state: 'open',
  in_maintenance: false,
  queued_ms: 0,
  period_s: 300,
  suspected_ms: null,
  outages: [],
}

const down = (outcome: RelatedOutage['outcome'], changes: Partial<RelatedOutage> = {}) => ({
  outages: [
    {
      outcome,
      facts: { code: 'verbatim' } as const,
      is_alerted: true,
      is_handled: false,
      resolved_ms: null,
      ...changes,
    },
  ],
})

/** The minute at which the message is sent if nothing changes, or else what has become of it after 3 hours. */
function fateOf(changes: Partial<QueuedWarning>[]): number | string {
  const warnings = changes.map((change) => ({ ...usual, ...change }))
  for (let nowMs = 0; nowMs < 180 * minuteMs;) {
    const hold = decideHold(warnings, true, nowMs)
    if (hold.action !== 'wait') return hold.action === 'send' ? nowMs / minuteMs : 'dropped'
    nowMs = hold.until_ms
  }
  return 'held'
}

const relayed = (code: 'no_route' | 'refused', is_certain = true) =>
  down('timeout', { facts: { code: 'relayed', finding: { source: 'mx', answer: { code }, is_certain } } })

const rejected = { kind: 'mail_rejected', ...down('refused') } as const
const route = { kind: 'route_failing', facts: { outcome: 'tls' } } as const
const location = { kind: 'location_failing', facts: { failures: [{ cause: { code: 'no_tls' } }] } } as const

test.each<[string, number | string, ...Partial<QueuedWarning>[]]>([
  ['no test fails', 2, {}],
  ['no test fails at a short interval', 1, { period_s: 30 }],
  ['a mild problem', 0, { urgency: 'normal' }],
  ['the failure is never confirmed', 10, { suspected_ms: 0 }],
  ['a later suspicion', 2, { suspected_ms: 3 * minuteMs }],
  ['the alert goes to another phone', 10, down('dns', { is_alerted: false })],
  ['it outlasts the outage', 35, down('dns', { resolved_ms: 30 * minuteMs })],
  ['an expired certificate', 'held', { kind: 'certificate_expires', ...down('tls') }],
  ['a certificate during another outage', 0, { kind: 'certificate_expires', ...down('timeout') }],
  ['no MX, seen through a relay', 'held', relayed('no_route')],
  ['an MX that may refuse only the probe', 2, relayed('refused', false)],
  ['a timeout that does not name the MX', 2, down('timeout')],
  ['lost mail', 'held', { kind: 'mail_loss', ...down('timeout') }],
  ['a rejected token', 'held', { kind: 'oauth_rejected', ...down('auth') }],
  ['a route after the recovery', 5, { ...route, ...down('tls', { resolved_ms: 0 }) }],
  ['lost mail after the recovery', 20, { kind: 'mail_loss', ...down('timeout', { resolved_ms: 0 }) }],
  ['a free channel', 0, { is_free: true, in_maintenance: true }],
  ['a location that fails alike', 'held', { ...location, ...down('tls', { facts: { code: 'no_tls' } }) }],
  ['a location that fails otherwise', 0, { ...location, ...down('dns', { facts: { code: 'no_route' } }) }],
  ['one that the safety net expects', 0, { kind: 'failing_since_edit', suspected_ms: 0 }],
  ['a covered summary', 'held', rejected, rejected, { state: 'over' }],
  ['a summary with news', 0, rejected, { kind: 'mail_rejected' }],
  ['it flaps and may reopen', 'held', { state: 'dormant' }],
  ['it has closed', 'dropped', { state: 'over' }],
])('%s: %s', (_, expected, ...warnings) => expect(fateOf(warnings)).toBe(expected))

test('a warning that closes while only its gateway fails is still sent', () => {
  expect(decideHold([{ ...usual, state: 'over' }], false, 0)).toEqual({ action: 'send' })
})
