/** What an alert about one monitor of a mail system says of the others. */
import { describe, expect, test } from 'vitest'
import { minuteMs } from '../../../common/durations.ts'
import { causeBrief } from '../../../coordinator/core/incidents/cause-brief.ts'
import { type Member, systemFacts } from '../../../coordinator/core/monitors/mail-system.ts'
import type { NotificationFacts } from '../../../coordinator/core/notifications/alert.ts'
import { smsText } from '../../../coordinator/core/notifications/sms/alert-text.ts'
import { septets } from '../../../coordinator/core/notifications/sms/gsm7.ts'

const nowMs = Date.UTC(2026, 10, 24, 3, 14)

const member = (kind: Member['kind'], changes: Partial<Member> = {}): Member => ({
  monitor_id: kind,
  name: `Acme mail ${kind}`,
  kind,
  decision: 'up',
  passed_ms: nowMs - 2 * minuteMs,
  incident: null,
  ...changes,
})
const failing = (kind: Member['kind'], changes: Partial<NonNullable<Member['incident']>> = {}): Member =>
  member(kind, {
    decision: 'down',
    passed_ms: nowMs - 20 * minuteMs,
    incident: {
      kind: 'down',
      since_ms: nowMs - 10 * minuteMs,
      down_ms: nowMs - 6 * minuteMs,
      ...changes,
    },
  })

describe('an SMS about a monitor of a mail system', () => {
  const facts: NotificationFacts & { resolved_ms: number } = {
    monitor_name: 'Acme mail smtp',
    code: 'K7QX',
    cause: 'no connection to mx.acme.example',
    brief: causeBrief({ code: 'no_connection', host: 'mx.acme.example' }),
    now_ms: nowMs,
    since_ms: Date.UTC(2026, 10, 24, 3, 12),
    resolved_ms: Date.UTC(2026, 10, 24, 3, 40),
    failing_regions: ['eu', 'us'],
    passing_regions: [],
    location_count: 2,
    flapping: false,
  }
  const among = (...others: Member[]) =>
    systemFacts('Acme mail', { ...failing('smtp'), name: facts.monitor_name }, [failing('smtp'), ...others])

  test('names the mail system, the failing monitor, and the status of the others', () => {
    const others = [failing('imap'), member('pop3'), member('roundtrip', { decision: 'suspected' })]
    expect(smsText({ ...facts, type: 'down', system: among(...others) })).toBe(
      'DOWN Acme mail SMTP: no connection to mx.acme.example; IMAP down; round trip unknown; POP3 up. ' +
        'Seen by 2 of 2 locations (eu, us). Since 03:12 UTC. Ack Code K7QX',
    )
  })

  test('does not call SMTP up while mail may fail at the MX', () => {
    const members = [failing('roundtrip'), member('smtp', { target: { host: 'mx.acme.example', port: 25 } })]
    const wellWith = (step: 'mx' | 'queue') =>
      systemFacts('Acme mail', failing('roundtrip'), members, [step]).others.well
    expect(wellWith('mx')).toEqual([])
    expect(wellWith('queue')).toEqual(['SMTP'])
  })

  test('calls a monitor that checks only DNS by that name', () => {
    const dns = member('smtp', { target: { dns_only: true } })
    const members = [failing('roundtrip'), dns]
    expect(systemFacts('Acme mail', failing('roundtrip'), members, ['mx']).others.well).toEqual(['DNS'])
    expect(systemFacts('Acme mail', failing('smtp'), members).part).toBe('DNS')
    const beside = [failing('smtp'), { ...dns, monitor_id: 'dns', name: 'Records' }]
    expect(systemFacts('Acme mail', failing('smtp'), beside)).toMatchObject({
      part: 'SMTP',
      others: { well: ['DNS'] },
    })
  })

  test('calls no monitor healthy that has not passed a test since the outage began', () => {
    const system = among(member('imap', { passed_ms: nowMs - 11 * minuteMs }), member('pop3'))
    expect(smsText({ ...facts, type: 'down', system })).toContain('; IMAP unknown; POP3 up')
  })

  test.each([
    [550, 'unknown'],
    [500, 'up'],
  ])('calls what passed %i s ago %s: a server takes a minute to shut down', (passedS, status) => {
    const system = among(member('imap', { passed_ms: nowMs - passedS * 1000 }))
    expect(smsText({ ...facts, type: 'down', system })).toContain(`; IMAP ${status}`)
  })

  test('omits monitors that have never passed', () => {
    const text = smsText({ ...facts, type: 'down', system: among(member('imap', { decision: 'pending' })) })
    expect(text).toContain(' SMTP: no connection to mx.acme.example. Seen by')
  })

  test('tells several monitors of one kind apart by their names', () => {
    const system = among(member('smtp', { monitor_id: 'second', name: 'Acme mail submission' }))
    expect(smsText({ ...facts, type: 'down', system })).toContain(
      ' smtp: no connection to mx.acme.example; submission up',
    )
  })

  test('does not repeat the name of the service', () => {
    const brief = causeBrief({ code: 'refused', service: 'SMTP', response: '554 no' })
    expect(smsText({ ...facts, type: 'down', system: among(), brief })).toContain(
      'DOWN Acme mail SMTP: session rejected: "554 no".',
    )
  })

  test('reports the mail system as recovered only if all its monitors are healthy', () => {
    const untested = member('imap', { passed_ms: null })
    const system = systemFacts('Acme mail', member('smtp'), [member('smtp'), untested])
    expect(smsText({ ...facts, type: 'resolved', system })).toBe(
      'UP Acme mail since 03:40 UTC, after 28 min or longer. Code K7QX',
    )
    expect(smsText({ ...facts, type: 'resolved', system: among(failing('imap'), member('pop3')) })).toBe(
      'UP Acme mail smtp since 03:40 UTC, after 28 min or longer; IMAP still down. Code K7QX',
    )
  })

  test('counts the others that are down if it has no room for their names', () => {
    const others = Array.from({ length: 8 }, (_, index) =>
      failingNamed(`Acme mail server number ${index} in Melbourne`),
    )
    const text = smsText({ ...facts, type: 'down', system: among(...others) }, 50)
    expect(text).toContain('; 8 more down')
    expect(text).toMatch(/^DOWN Acme mail smtp: no connection.* 03:12 UTC.*Code K7QX$/)
    expect(septets(text)).toBeLessThanOrEqual(110)
  })

  const failingNamed = (name: string): Member => ({ ...failing('smtp'), monitor_id: name, name })
})
