/** What an alert about one monitor of a mail system says of the others. */
import { describe, expect, test } from 'vitest'
import { minuteMs } from '../../../common/durations.ts'
import { type Member, systemFacts } from '../../../coordinator/core/monitors/mail-system.ts'
import type { NotificationFacts } from '../../../coordinator/core/notifications/alert.ts'
import { septets } from '../../../coordinator/core/sms/gsm7.ts'
import { downText, resolvedText } from '../../../coordinator/core/sms/text.ts'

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
    since_ms: Date.UTC(2026, 10, 24, 3, 12),
    resolved_ms: Date.UTC(2026, 10, 24, 3, 40),
    failing_regions: ['eu', 'us'],
    passing_regions: [],
    flapping: false,
  }
  const among = (...others: Member[]) =>
    systemFacts('Acme mail', { ...failing('smtp'), name: facts.monitor_name }, [failing('smtp'), ...others])

  test('names the mail system, the failing monitor, and the status of the others', () => {
    const others = [failing('imap'), member('pop3'), member('roundtrip', { decision: 'suspected' })]
    expect(downText({ ...facts, system: among(...others) }).text).toBe(
      'DOWN Acme mail since 03:12 UTC 24 Nov: SMTP: no connection to mx.acme.example; IMAP down; round trip ' +
        'unknown; POP3 up. Seen by: eu, us. Ack Code K7QX',
    )
  })

  test('does not call SMTP up while mail may fail at the MX', () => {
    const members = [failing('roundtrip'), member('smtp', { target: { host: 'mx.acme.example', port: 25 } })]
    const wellWith = (step: 'mx' | 'queue') =>
      systemFacts('Acme mail', failing('roundtrip'), members, [step]).others.well
    expect(wellWith('mx')).toEqual([])
    expect(wellWith('queue')).toEqual(['SMTP'])
  })

  test('calls no monitor healthy that has not passed a test since the outage began', () => {
    const system = among(member('imap', { passed_ms: nowMs - 11 * minuteMs }), member('pop3'))
    expect(downText({ ...facts, system }).text).toContain('; IMAP unknown; POP3 up')
  })

  test.each([
    [550, 'unknown'],
    [500, 'up'],
  ])('calls what passed %i s ago %s: a server takes a minute to shut down', (passedS, status) => {
    const system = among(member('imap', { passed_ms: nowMs - passedS * 1000 }))
    expect(downText({ ...facts, system }).text).toContain(`; IMAP ${status}`)
  })

  test('omits monitors that have never passed', () => {
    const text = downText({ ...facts, system: among(member('imap', { decision: 'pending' })) }).text
    expect(text).toContain(': SMTP: no connection to mx.acme.example. Seen by')
  })

  test('tells several monitors of one kind apart by their names', () => {
    const system = among(member('smtp', { monitor_id: 'second', name: 'Acme mail submission' }))
    expect(downText({ ...facts, system }).text).toContain(
      ': smtp: no connection to mx.acme.example; submission up',
    )
  })

  test('does not repeat the name of the service', () => {
    expect(downText({ ...facts, system: among(), cause: 'SMTP rejected: 554 no' }).text).toContain(
      ': SMTP: rejected: 554 no.',
    )
  })

  test('reports the mail system as recovered only if all its monitors are healthy', () => {
    const untested = member('imap', { passed_ms: null })
    const system = systemFacts('Acme mail', member('smtp'), [member('smtp'), untested])
    expect(resolvedText({ ...facts, system }).text).toBe(
      'UP Acme mail since 03:40 UTC 24 Nov, after 28 min. Code K7QX',
    )
    expect(resolvedText({ ...facts, system: among(failing('imap'), member('pop3')) }).text).toBe(
      'UP Acme mail smtp since 03:40 UTC 24 Nov, after 28 min; IMAP still down. Code K7QX',
    )
  })

  test('counts the others that are down if it has no room for their names', () => {
    const others = Array.from({ length: 8 }, (_, index) =>
      failingNamed(`Acme mail server number ${index} in Melbourne`),
    )
    const text = downText({ ...facts, system: among(...others) }, 50).text
    expect(text).toContain('; 8 more down')
    expect(text).toMatch(/^DOWN Acme mail 03:12 UTC 24 Nov: .*smtp: no connection to .*Code K7QX$/)
    expect(septets(text)).toBeLessThanOrEqual(110)
  })

  const failingNamed = (name: string): Member => ({ ...failing('smtp'), monitor_id: name, name })
})
