import { expect, test } from 'vitest'
import { dayMs } from '../../../../common/durations.ts'
import { readCoordinatorConfig } from '../../../../coordinator/config.ts'
import { usableUrl } from '../../../../coordinator/core/settings/rdap-url.ts'
import { decideHold } from '../../../../coordinator/core/warnings/outage-hold.ts'
import { dependenciesOf } from '../../../../coordinator/features/registrations/core/dependencies.ts'
import { finish, pauseAfter } from '../../../../coordinator/features/registrations/core/look-up.ts'
import {
  queryUrl,
  readBootstrap,
  readDomainObject,
} from '../../../../coordinator/features/registrations/core/rdap.ts'
import { type Answer, stateOf } from '../../../../coordinator/features/registrations/core/registration.ts'

const answerOf = (registry: number | null, registrar: number | null = null): Answer => ({
  at_ms: 0,
  holds: [],
  registry_ms: registry && registry * dayMs,
  registrar_ms: registrar && registrar * dayMs,
})

test.each([
  [15, null, 'registered'],
  [14, null, 'expiring'],
  [-1, null, 'expiring'],
  [-2, null, 'expired'],
  [null, null, 'unknown'],
  [362, -3, 'expired'],
  [-3, 362, 'registered'],
  [362, -368, 'registered'],
])('%s days at the registry and %s at the registrar are %s', (registry, registrar, state) => {
  expect(stateOf(answerOf(registry, registrar))).toBe(state)
})

test('time alone opens no warning, and an answer is forgotten after a week of failures', () => {
  const known = { name: 'acme.example', answer: answerOf(15), failure: null }
  const after = (days: number) => finish(known, { failure: { code: 'invalid' } }, days * dayMs, 0).state
  expect([after(6), after(7)]).toEqual(['registered', 'unknown'])
})

test.each([
  ['a.co.uk', 'https://co.example/v1/domain/a.co.uk'],
  ['taco.uk', 'http://uk.example/domain/taco.uk'],
  ['a.de', null],
  ['a.constructor', null],
])('%s is looked up at %s', (name, url) => {
  const services = [
    [['uk'], ['http://uk.example/']],
    [['CO.uk'], ['http://co.example/', 'https://co.example/v1']],
    [['de'], []],
    null,
  ]
  expect(queryUrl(readBootstrap(JSON.stringify({ services })) ?? {}, name)).toBe(url)
})

test.each(['', 'http://b.example/', 'ftp://b.example/', 'https://me:secret@b.example/'])(
  'a link from HTTPS to %j is not followed',
  (url) => {
    expect(usableUrl(url, 'https://a.example/')).toBeNull()
  },
)

const expiring = (eventDate: unknown) => ({ events: [null, { eventAction: 'expiration', eventDate }] })
const event = (eventAction: string, day: number) => ({ eventAction, eventDate: `2030-03-${day}T00:00:00Z` })
test.each([
  [expiring('2030-03-14T02:00:00+02:00'), { expiration_ms: Date.UTC(2030, 2, 14) }],
  [expiring('2030-03-14T00:00:00'), { expiration_ms: Date.UTC(2030, 2, 14) }],
  [expiring('0001-01-01T00:00:00Z'), { expiration_ms: null }],
  [expiring(7), { expiration_ms: null }],
  [{ status: ['pending delete', 'redemption period'] }, { holds: ['redemption period', 'pending delete'] }],
  [{ status: ['clientHold', 'client delete prohibited', 3] }, { holds: ['client hold'] }],
  [{ status: ['inactive'] }, { holds: ['inactive'] }],
  [{ status: ['inactive', 'server hold'] }, { holds: ['server hold', 'inactive'] }],
  [{ events: [event('soft expiration', 14)] }, { expiration_ms: Date.UTC(2030, 2, 14) }],
  [{ events: [event('Record expires', 14)] }, { expiration_ms: Date.UTC(2030, 2, 14) }],
  [
    { events: [event('soft expiration', 20), event('expiration', 14)] },
    { expiration_ms: Date.UTC(2030, 2, 14) },
  ],
  [{ ldhName: 'Bücher.example.', status: null, links: {} }, { holds: [] }],
  [{ ldhName: 'other.example' }, null],
  [{ objectClassName: 'entity' }, null],
])('%j is read as %j', (members, expected) => {
  const body = JSON.stringify({ objectClassName: 'domain', ...members })
  expect([readDomainObject(body, 'xn--bcher-kva.example', 'https://a.example/')]).toMatchObject([expected])
})

test.each([
  [200, null, 2000],
  [429, null, 300_000],
  [429, 0, 2000],
  [503, 60_000, 60_000],
  [429, 400 * dayMs, dayMs],
])('status %s with Retry-After %s pauses the server for %s ms', (status, retryAfterMs, ms) => {
  expect(pauseAfter({ status, retryAfterMs, location: '', body: '' })).toBe(ms)
})

test('a domain depends on its registered domain and those of its MX hosts', () => {
  const mx = ['0 .', '5 192.0.2.1', '5 localhost', '10 mx.acme.co.uk', '20 MX.Hoster.example.']
  expect(dependenciesOf('lists.acme.co.uk', mx)).toEqual([
    { name: 'acme.co.uk', is_own: true },
    { name: 'hoster.example', is_own: false },
  ])
  expect(dependenciesOf('acme.eu.org', [])).toEqual([{ name: 'eu.org', is_own: false }])
})

test.each(['gmail.com', 'acme.onmicrosoft.com'])('%s is not for its user to renew', (domain) => {
  expect(dependenciesOf(domain, [])).toMatchObject([{ is_own: false }])
})

test.each([
  [-3, 'wait'],
  [10, 'send'],
])('with %s days left, its SMS during a DNS outage is to %s', (days, action) => {
  const outages = [
    {
      outcome: 'dns',
      facts: { code: 'no_route' },
      is_alerted: true,
      is_handled: false,
      resolved_ms: null,
    } as const,
  ]
  const warning = {
    kind: 'domain_registration',
    urgency: 'normal',
    state: 'open',
    facts: { answer: answerOf(days) },
  } as const
  const queued = {
    ...warning,
    outages,
    in_maintenance: false,
    queued_ms: 0,
    period_s: 60,
    suspected_ms: null,
  }
  expect(decideHold([queued], false, dayMs).action).toBe(action)
})

test('MAILSCOUT_RDAP is on, off or left to the stored setting', () => {
  const read = (text?: string) => readCoordinatorConfig({ MAILSCOUT_RDAP: text }).rdap.isEnabled
  expect([read('On'), read('off'), read()]).toEqual([true, false, null])
  expect(() => read('daily')).toThrow('MAILSCOUT_RDAP must be on or off')
})
