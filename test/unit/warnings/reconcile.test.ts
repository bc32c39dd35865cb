import { expect, test } from 'vitest'
import { dayMs, hourMs, minuteMs } from '../../../common/durations.ts'
import type { LimitExcess as Reading } from '../../../common/wire/results.ts'
import type { SeenCertificate } from '../../../coordinator/core/monitors/certificates.ts'
import type { CheckedRoute } from '../../../coordinator/core/monitors/mail-routes.ts'
import type { MonitorEvidence } from '../../../coordinator/core/warnings/evidence.ts'
import { reconcile, reviewTimes } from '../../../coordinator/core/warnings/reconcile.ts'
import { localWarningsOf, textOf, type Warning } from '../../../coordinator/core/warnings/warning.ts'

type Seen = Partial<MonitorEvidence>
const startMs = Date.parse('2026-11-23T12:00:00Z')
const eu = { probe_id: 'p', region: 'eu' }
const nothing = {
  tests: [],
  certificates: [],
  routes: [],
  blocks: [],
  junk: [],
  domain: null,
  mail_arrives: true,
}
const at = (afterMs: number, seen: Seen): MonitorEvidence => ({
  ...nothing,
  now_ms: startMs + afterMs,
  ...seen,
})

function after(steps: [number, Seen][], known: Warning<'monitor'>[] = []): Warning<'monitor'>[] {
  return steps.reduce(
    (warnings, [afterMs, seen]) =>
      reconcile('monitor', warnings, at(afterMs, seen), () => `id ${warnings.length}`),
    known,
  )
}

const certificate = (changes: Partial<SeenCertificate> = {}): SeenCertificate => ({
  ...eu,
  host: 'mx1.example',
  port: 25,
  subject: '*.example',
  issuer: 'R11',
  refused: false,
  valid_from: startMs - 80 * dayMs,
  valid_until: startMs + 10 * dayMs,
  ...changes,
})
const expiring = { certificates: [certificate()] }
const renewed = certificate({ valid_until: startMs + 90 * dayMs })

const mailbox = (level?: Reading['level']): Seen => {
  const findings = level ? [{ what: 'messages' as const, value: 9, limit: 5, level }] : []
  const outcome = level === 'fail' ? 'over_limit' : 'ok'
  return { tests: [{ ...eu, outcome, finished_ms: startMs, detail: { findings } }] }
}

const route = (changes: Partial<CheckedRoute> = {}): CheckedRoute => ({
  ...eu,
  mx: 'mx2.example',
  family: 'ipv4',
  outcome: 'refused',
  words: null,
  detail: {},
  tested_ms: startMs,
  spoke_ms: startMs,
  passed_ms: null,
  failing_since_ms: startMs,
  ...changes,
})
const failing = { routes: [route()] }

test.each<[string, Seen, Seen, 'cleared' | null]>([
  ['a renewed certificate', expiring, { certificates: [renewed] }, 'cleared'],
  [
    'a certificate that now fails the tests',
    expiring,
    { certificates: [certificate({ refused: true })] },
    null,
  ],
  ['the certificate of another server', expiring, { certificates: [{ ...renewed, host: 'mx2' }] }, null],
  ['an emptied mailbox', mailbox('warn'), mailbox(), 'cleared'],
  ['a mailbox beyond its limit', mailbox('warn'), mailbox('fail'), null],
  ['no look into the mailbox', mailbox('warn'), {}, null],
  ['a route that passes', failing, { routes: [route({ failing_since_ms: null, passed_ms: 1 })] }, 'cleared'],
  ['a route that has left the DNS', failing, {}, 'cleared'],
  ['a route not checked during an outage', failing, { mail_arrives: false }, null],
  ['a route without a recent check', failing, { routes: [route({ spoke_ms: startMs - dayMs })] }, null],
])('only evidence of its end clears a warning: %s', (_, first, second, close_reason) => {
  expect(
    after([
      [0, first],
      [minuteMs, second],
    ]),
  ).toMatchObject([{ close_reason }])
})

test('a warning that no test can check is closed after a week', () => {
  const unobserved = after([
    [0, expiring],
    [hourMs, {}],
    [7 * dayMs, {}],
  ])
  expect(unobserved).toMatchObject([{ closed_ms: null, unobserved_since_ms: startMs + hourMs }])
  expect(after([[7 * dayMs, expiring]], unobserved)).toMatchObject([{ unobserved_since_ms: null }])
  expect(after([[7 * dayMs + hourMs, {}]], unobserved)).toMatchObject([{ close_reason: 'unobserved' }])
})

test('one certificate on two servers is one warning, with a remark for each server', () => {
  const evidence = at(0, { certificates: [certificate({ host: 'mx2.example' }), certificate()] })
  const warnings = after([[0, evidence]])
  expect(warnings.map((warning) => textOf(warning, evidence))).toEqual([
    expect.stringMatching(/of mx1.example .* in 10 days.* Also affected: mx2.example on port 25$/),
  ])
  expect(warnings.flatMap((warning) => localWarningsOf(warning, evidence))).toHaveLength(2)
})

test('a certificate opens its warning and raises the urgency on time, without new results', () => {
  const seen = { certificates: [certificate({ valid_until: startMs + 22 * dayMs })] }
  const changes: [number, string | undefined][] = []
  let warnings: Warning<'monitor'>[] = []
  for (let afterMs = 0; afterMs < 22 * dayMs;) {
    warnings = after([[afterMs, seen]], warnings)
    const urgency = warnings[0]?.urgency
    if (urgency !== changes.at(-1)?.[1]) changes.push([afterMs / dayMs, urgency])
    afterMs = Math.min(...reviewTimes(warnings, at(afterMs, seen))) - startMs
  }
  expect(changes).toEqual([
    [1, 'normal'],
    [19, 'high'],
    [21, 'highest'],
  ])
})

test('a flapping condition opens two warnings, and stays muted until it is gone for good', () => {
  const muted = after([[0, mailbox('warn')]]).map((one) => ({ ...one, muted_ms: startMs, muted_by: 'Ann' }))
  const turns = Array.from({ length: 47 }, (_, index): [number, Seen] => [
    (index + 1) * hourMs,
    mailbox(index % 2 === 0 ? undefined : 'warn'),
  ])
  const flapped = after(turns, muted)
  expect(flapped).toMatchObject([{ flapping: false }, { flapping: true, muted_by: 'Ann' }])
  expect(after([[53 * hourMs, mailbox('warn')]], flapped)[2]).toMatchObject({
    flapping: false,
    muted_by: null,
  })
})
