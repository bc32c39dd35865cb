/** Whose pages speak for whom within a mail system, and what they say of the others. */
import { describe, expect, test } from 'vitest'
import { hourMs, minuteMs } from '../../../common/durations.ts'
import type { PageFacts } from '../../../coordinator/core/alerts/alert.ts'
import { leadersFor, type Member, systemFacts } from '../../../coordinator/core/mail-system.ts'
import { septets } from '../../../coordinator/core/sms/gsm7.ts'
import { downText, resolvedText } from '../../../coordinator/core/sms/text.ts'

const nowMs = Date.UTC(2026, 10, 24, 3, 14)

const member = (kind: Member['kind'], changes: Partial<Member> = {}): Member => ({
  monitor_id: kind,
  name: `Acme mail ${kind}`,
  kind,
  escalation_policy_id: 'night',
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
      ...{ id: `${kind} outage`, code: 'K7QX', kind: 'down', acknowledged: false, returns: false },
      flapping: false,
      since_ms: nowMs - 10 * minuteMs,
      down_ms: nowMs - 6 * minuteMs,
      first_paged_ms: nowMs - 6 * minuteMs,
      paged_ms: nowMs - minuteMs,
      ...changes,
    },
  })

describe('an incident joins', () => {
  /** It has just gone down, and last passed this long ago. The others began to fail ten minutes ago. */
  const imap = (passedS = 1200): Member => ({
    ...failing('imap', { down_ms: nowMs, first_paged_ms: null, paged_ms: null }),
    passed_ms: nowMs - passedS * 1000,
  })
  const leaders = (other: Member, own = imap()) =>
    leadersFor('imap', [own, other], nowMs).map(({ incident_id }) => incident_id)

  test('one of the same mail system that has paged', () => {
    expect(leaders(failing('smtp'))).toEqual(['smtp outage'])
  })

  test('the one that paged last', () => {
    const members = [imap(), failing('smtp', { paged_ms: nowMs - 5 * minuteMs }), failing('pop3')]
    expect(leadersFor('imap', members, nowMs).map(({ monitor_id }) => monitor_id)).toEqual(['pop3', 'smtp'])
  })

  test('one in whose first minute it still passed, as a server that shuts down does', () => {
    expect(leaders(failing('smtp'), imap(550))).toEqual(['smtp outage'])
  })

  test('one whose first SMS has listed it as down', () => {
    expect(leaders(failing('smtp', { first_paged_ms: nowMs + 1 }), imap(500))).toEqual(['smtp outage'])
  })

  test.each([
    [false, []],
    [true, ['pop3']],
  ])('a newer one after it has passed during an older one, only if that is flapping: %s', (flapping, ids) => {
    const newer = failing('pop3', { since_ms: nowMs - 4 * minuteMs, down_ms: nowMs - minuteMs })
    const members = [imap(500), failing('smtp', { flapping }), newer]
    expect(leadersFor('imap', members, nowMs).map(({ monitor_id }) => monitor_id)).toEqual(ids)
  })

  test.each<[string, Member, Member?]>([
    ['that is well', member('smtp')],
    ['that has paged nobody yet', failing('smtp', { paged_ms: null })],
    ['whose last page is an hour old', failing('smtp', { paged_ms: nowMs - hourMs })],
    ['that somebody has acknowledged', failing('smtp', { acknowledged: true })],
    ['where mail is back', failing('smtp', { returns: true })],
    ['that nobody can confirm', failing('smtp', { kind: 'unconfirmed' })],
    ['with another escalation policy', { ...failing('smtp'), escalation_policy_id: 'day' }],
    [
      'where neither has a policy',
      { ...failing('smtp'), escalation_policy_id: null },
      { ...imap(), escalation_policy_id: null },
    ],
    ['during which it has passed a test', failing('smtp'), imap(500)],
  ])('none %s', (_, other, own) => {
    expect(leaders(other, own)).toEqual([])
  })
})

describe('an SMS about a monitor of a mail system', () => {
  const facts: PageFacts & { resolved_ms: number } = {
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

  test('names the mail system, what fails of it, and how the others stand', () => {
    const others = [failing('imap'), member('pop3'), member('roundtrip', { decision: 'suspected' })]
    expect(downText({ ...facts, system: among(...others) })).toBe(
      'DOWN Acme mail since 03:12 UTC 24 Nov: SMTP: no connection to mx.acme.example; IMAP down; round trip ' +
        'unknown; POP3 up. Seen by: eu, us. Code K7QX',
    )
  })

  test('calls nothing well that has not passed a test since the outage began', () => {
    const system = among(member('imap', { passed_ms: nowMs - 11 * minuteMs }), member('pop3'))
    expect(downText({ ...facts, system })).toContain('; IMAP unknown; POP3 up')
  })

  test('says nothing of what has never been well', () => {
    const text = downText({ ...facts, system: among(member('imap', { decision: 'pending' })) })
    expect(text).toContain(': SMTP: no connection to mx.acme.example. Seen by')
  })

  test('tells several monitors of one kind apart by their names', () => {
    const system = among(member('smtp', { monitor_id: 'second', name: 'Acme mail submission' }))
    expect(downText({ ...facts, system })).toContain(
      ': smtp: no connection to mx.acme.example; submission up',
    )
  })

  test('does not say the name of the service twice', () => {
    expect(downText({ ...facts, system: among(), cause: 'SMTP rejected: 554 no' })).toContain(
      ': SMTP: rejected: 554 no.',
    )
  })

  test('gives the all-clear for the mail system only if all of it is well', () => {
    const untested = member('imap', { passed_ms: null })
    const system = systemFacts('Acme mail', member('smtp'), [member('smtp'), untested])
    expect(resolvedText({ ...facts, system })).toBe(
      'UP Acme mail since 03:40 UTC 24 Nov, after 28 min. Code K7QX',
    )
    expect(resolvedText({ ...facts, system: among(failing('imap'), member('pop3')) })).toBe(
      'UP Acme mail smtp since 03:40 UTC 24 Nov, after 28 min; IMAP still down. Code K7QX',
    )
  })

  test('counts the others that are down if it has no room for their names', () => {
    const others = Array.from({ length: 8 }, (_, index) =>
      failingNamed(`Acme mail server number ${index} in Melbourne`),
    )
    const text = downText({ ...facts, system: among(...others) }, 50)
    expect(text).toContain('; 8 more down')
    expect(text).toMatch(/^DOWN Acme mail 03:12 UTC 24 Nov: .*smtp: no connection to .*Code K7QX$/)
    expect(septets(text)).toBeLessThanOrEqual(110)
  })

  const failingNamed = (name: string): Member => ({ ...failing('smtp'), monitor_id: name, name })
})
