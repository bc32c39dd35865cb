/** The pure parts of the API: monitor validation, cursors and rate limits. */

import { describe, expect, test } from 'vitest'
import type { MonitorTarget, TargetOf } from '../../../common/wire/assignment.ts'
import { presetServiceLevels } from '../../../coordinator/api/access/presets.ts'
import {
  readIdCursor,
  readResultCursor,
  writeIdCursor,
  writeResultCursor,
} from '../../../coordinator/api/cursor.ts'
import { problemOf } from '../../../coordinator/api/problem.ts'
import { TokenBuckets } from '../../../coordinator/api/rate-limit.ts'
import {
  type MonitorSettings,
  needsReassignment,
} from '../../../coordinator/contract/monitors/monitor-settings.ts'
import { deriveSettings, modesGranted } from '../../../coordinator/core/monitors/settings/derive.ts'
import {
  beyondLevel,
  contradictions as contradictionsAt,
  describeMonitor,
  type MonitorRequest,
} from '../../../coordinator/manage/monitors/monitor-rules.ts'
import { isDifferentTarget } from '../../../coordinator/manage/monitors/target-identity.ts'
import type { ServiceLevel } from '../../../coordinator/store/access/service-levels.ts'

const request = { name: 'M', kind: 'roundtrip', target: { address: 'scout@x.example' } } as const

function completeMonitor(request: MonitorRequest, level: ServiceLevel) {
  const monitor = describeMonitor(request)
  return { ...monitor, ...deriveSettings(monitor.wish, { ...monitor, level, locations: 0 }) }
}
const contradictions = (monitor: ReturnType<typeof completeMonitor>) =>
  contradictionsAt(monitor, presetServiceLevels[2] ?? never())

describe('defaults', () => {
  test.each(presetServiceLevels)('a monitor with only a target is valid under $name', (level) => {
    const monitor = completeMonitor(request, level)
    expect(contradictions(monitor)).toEqual([])
    expect(beyondLevel(monitor.wish, level)).toEqual([])
    expect(monitor).toMatchObject({
      period_s: 1200,
      timeout_s: 600,
      slow_s: 120,
      vantages: level.vantages,
      quorum: level.quorum,
    })
  })

  test('explicit settings are kept, and the other defaults adapt to them', () => {
    const level = {
      name: 'x',
      vantages: 5,
      quorum: 3,
      period_min_s: 3600,
      mode: 'hedged',
      channels: [],
      sms_per_day: 0,
      monitors_max: null,
    } as const
    const settings = { ...level, channels: [...level.channels] }
    expect(completeMonitor(request, settings)).toMatchObject({ period_s: 3600, quorum: 3, mode: 'hedged' })
    expect(completeMonitor({ ...request, vantages: 2 }, settings)).toMatchObject({
      vantages: 2,
      quorum: 2,
      mode: 'hedged',
    })
    expect(completeMonitor({ ...request, vantages: 1 }, settings)).toMatchObject({
      vantages: 1,
      quorum: 1,
      mode: 'seed',
    })
    expect(completeMonitor({ ...request, period_s: 60 }, { ...settings, period_min_s: 60 })).toMatchObject({
      period_s: 60,
      open_period_s: 60,
    })
  })

  test.each([
    ['as the period', 60, 60],
    ['down to the default, where only long periods are granted', 3600, 300],
  ])('an open incident may be tested as often %s', (_, period_min_s, shortest_s) => {
    const level = { ...(presetServiceLevels[1] ?? never()), period_min_s }
    const monitor = (open_period_s: number) =>
      completeMonitor({ ...request, period_s: 3600, open_period_s }, level).wish
    expect(beyondLevel(monitor(shortest_s), level)).toEqual([])
    expect(beyondLevel(monitor(shortest_s - 1), level)).toEqual([
      {
        field: 'open_period_s',
        message: `must be at least ${shortest_s} in the service level standard`,
        code: 'below_service_level',
        params: { limit_s: shortest_s, service_level: 'standard' },
      },
    ])
  })

  test('a service level grants its own mode and the lighter ones', () => {
    expect(modesGranted({ mode: 'seed' })).toEqual(['seed'])
    expect(modesGranted({ mode: 'fast' })).toEqual(['seed', 'fast'])
    expect(modesGranted({ mode: 'hedged' })).toEqual(['seed', 'fast', 'hedged'])
  })
})

describe('a new generation of assignments', () => {
  const level = presetServiceLevels[1]
  const monitor: MonitorSettings = completeMonitor(request, level ?? presetServiceLevels[0] ?? never())
  test.each<[string, Partial<MonitorSettings>, boolean]>([
    ['the same again', {}, false],
    ['a name', { name: 'N' }, false],
    ['a quorum', { quorum: 3 }, false],
    ['an escalation policy', { escalation_policy_id: '0192f0c1-0000-7000-8000-000000000000' }, false],
    ['a period', { period_s: 600 }, true],
    ['a slow mark', { slow_s: 60 }, true],
    ['a wait before the re-test', { retest_wait_s: 10 }, true],
    ['a host', { target: { address: 'scout@x.example', host: 'mx.x.example' } }, true],
    ['more locations, because the phases move', { vantages: 5 }, true],
  ])('%s: needed or not', (_, changed, needed) => {
    expect(needsReassignment(monitor, { ...monitor, ...changed })).toBe(needed)
  })
})

test.each<[string, Partial<TargetOf<'roundtrip'>>, Partial<TargetOf<'roundtrip'>>, boolean]>([
  ['another address', {}, { address: 'other@x.example' }, true],
  ['capitals of the domain', {}, { address: 'scout@X.example' }, false],
  ['another host', { host: 'a.example' }, { host: 'b.example' }, true],
  [
    'a host with a dot at its end, as it was once stored',
    { host: 'MX.x.example.' },
    { host: 'mx.x.example' },
    false,
  ],
  ['a port that was once stored with its host', { host: 'mx:26' }, { host: 'mx', port: 26 }, false],
  ['the port that mail takes anyway', { host: 'mx' }, { host: 'mx', port: 25 }, false],
  ['encryption', {}, { tls: 'required' }, false],
])('whether mail goes elsewhere: %s', (_, before, after, elsewhere) => {
  const address = 'scout@x.example'
  expect(isDifferentTarget({ address, ...before }, { address, ...after })).toBe(elsewhere)
})

describe('another spelling of a target', () => {
  const auth = { user: 'scout@x.example', secret: '0192f0c1-0000-7000-8000-000000000000' }
  const imap = { host: 'imap.x.example', port: 993, tls: 'implicit', auth } as const
  const sentTo = (mailbox: object) =>
    ({ address: 'scout@x.example', mailbox: { protocol: 'imap', ...mailbox } }) as MonitorTarget

  test.each<[string, object, object, boolean]>([
    ['the default folder written out', {}, { folder: 'INBOX' }, false],
    ['INBOX in small letters', { folder: 'INBOX' }, { folder: 'Inbox' }, false],
    ['another folder', {}, { folder: 'Tests' }, true],
    ['another folder in small letters', { folder: 'Tests' }, { folder: 'tests' }, true],
    ['a folder that is never opened', { auth: undefined }, { auth: undefined, folder: 'Tests' }, false],
    ['an IPv6 address in full', { host: '2001:db8::1' }, { host: '2001:0DB8:0:0:0:0:0:1' }, false],
    ['another IPv6 address', { host: '2001:db8::1' }, { host: '2001:db8::2' }, true],
    ["capitals in the user's domain", {}, { auth: { ...auth, user: 'scout@X.example' } }, false],
    ['another user', {}, { auth: { ...auth, user: 'other@x.example' } }, true],
    ['verify_tls written out', {}, { verify_tls: true }, false],
  ])('%s', (_, before, after, elsewhere) => {
    const [one, other] = [before, after].map((changes) => ({ ...imap, ...changes }))
    expect(isDifferentTarget(one as MonitorTarget, other as MonitorTarget)).toBe(elsewhere)
    expect(isDifferentTarget(sentTo({ ...one }), sentTo({ ...other }))).toBe(elsewhere)
  })

  test.each<[TargetOf<'roundtrip'>, TargetOf<'roundtrip'>]>([
    [{ address: 'scout@[IPv6:2001:db8::1]' }, { address: 'scout@[IPv6:2001:db8:0:0:0:0:0:1]' }],
    [{ address: 'scout@[192.0.2.1]' }, { address: 'scout@[192.0.2.1]', host: '192.0.2.1' }],
    [{ address: 'scout@x.example.' }, { address: 'scout@x.example' }],
  ])('%j is %j', (before, after) => {
    expect(isDifferentTarget(before, after)).toBe(false)
  })

  test('another protocol on the same port is another target', () => {
    expect(isDifferentTarget(sentTo(imap), sentTo({ ...imap, protocol: 'pop3' }))).toBe(true)
  })
})

describe('a mailbox monitor', () => {
  const auth = { user: 'scout', secret: '0192f0c1-0000-7000-8000-000000000000' }
  const monitorOf = (mailbox?: object) => {
    const target = { address: 'scout@x.example', ...(mailbox && { mailbox }) } as MonitorTarget
    return completeMonitor({ name: 'M', kind: 'mailbox', target }, presetServiceLevels[1] ?? never())
  }
  const imap = { protocol: 'imap', host: 'imap.x.example', auth }

  test('has the timing of a round trip, and the port and TLS mode of its protocol', () => {
    const monitor = monitorOf(imap)
    expect(contradictions(monitor)).toEqual([])
    expect(monitor).toMatchObject({ period_s: 1200, timeout_s: 600, slow_s: 120 })
    expect(monitor.target).toMatchObject({ mailbox: { port: 993, tls: 'implicit' } })
    expect(monitorOf({ ...imap, protocol: 'pop3', port: 110 }).target).toMatchObject({
      mailbox: { port: 110, tls: 'starttls' },
    })
  })

  test('must name the mailbox, and no folder for POP3', () => {
    expect(contradictions(monitorOf())).toEqual([
      { field: 'target.mailbox', message: expect.stringContaining('is missing: it must be an object like') },
    ])
    expect(contradictions(monitorOf({ ...imap, protocol: 'pop3', folder: 'INBOX' }))).toEqual([
      { field: 'target.mailbox.folder', message: 'applies to IMAP only: POP3 has no folders' },
    ])
  })

  test('starts over with another mailbox, and gets new assignments only on a change', () => {
    const monitor = monitorOf(imap)
    const other = monitorOf({ ...imap, host: 'other.x.example' })
    expect(isDifferentTarget(monitor.target, other.target)).toBe(true)
    const ofAnother = monitorOf({ ...imap, auth: { ...auth, user: 'other' } })
    expect(isDifferentTarget(monitor.target, ofAnother.target)).toBe(true)
    expect(isDifferentTarget(monitor.target, monitorOf({ ...imap, verify_tls: false }).target)).toBe(false)
    const asStored = monitorOf({ ...imap, auth: { secret: auth.secret, user: auth.user } })
    expect(needsReassignment(asStored, monitor)).toBe(false)
    expect(needsReassignment(monitor, other)).toBe(true)
  })
})

function never(): never {
  throw new Error('there is no preset')
}

describe('cursors', () => {
  const id = '0192f0c1-0000-7000-8000-000000000000'

  test('decode to what was encoded', () => {
    expect(readIdCursor(writeIdCursor(id))).toBe(id)
    const place = { started_at: 1_795_000_000_000, id }
    expect(readResultCursor(writeResultCursor(place))).toEqual(place)
  })

  test.each([
    '',
    'x',
    writeResultCursor({ started_at: 1, id }),
    Buffer.from(`i ${id} x`).toString('base64url'),
  ])('a made-up cursor, or one of another list, is refused: %s', (cursor) => {
    expect(() => readIdCursor(cursor)).toThrow(
      expect.objectContaining({ code: 'REQUEST_INVALID', field: 'cursor' }),
    )
  })

  test.each([
    writeIdCursor(id),
    Buffer.from(`r -1 ${id}`).toString('base64url'),
    Buffer.from(`r 1e9 ${id}`).toString('base64url'),
  ])('an invalid position is refused: %s', (cursor) => {
    expect(() => readResultCursor(cursor)).toThrow(expect.objectContaining({ code: 'REQUEST_INVALID' }))
  })
})

describe('token buckets', () => {
  test('allow a burst, then a fixed rate, separately for each name', () => {
    const buckets = new TokenBuckets({ burst: 2, perSecond: 0.5 })
    expect([buckets.take('a', 0), buckets.take('a', 0)]).toEqual([{ taken: true }, { taken: true }])
    expect(buckets.take('a', 0)).toEqual({ taken: false, retryAfterS: 2 })
    expect(buckets.take('a', 1_500)).toEqual({ taken: false, retryAfterS: 1 })
    expect(buckets.take('b', 1_500)).toEqual({ taken: true })
    expect(buckets.take('a', 2_000)).toEqual({ taken: true })
    expect(buckets.take('a', 2_000)).toMatchObject({ taken: false })
  })

  test('an idle name accumulates no more than the burst', () => {
    const buckets = new TokenBuckets({ burst: 2, perSecond: 1 })
    buckets.take('a', 0)
    expect(Array.from({ length: 3 }, () => buckets.take('a', 1e9).taken)).toEqual([true, true, false])
  })
})

test.each([
  ['a statement timeout', { code: '57014' }, 503, 'NOT_READY'],
  ['a lock timeout', { code: '55P03' }, 503, 'NOT_READY'],
  ['a lost connection', { code: 'CONNECTION_CLOSED' }, 503, 'DATABASE_UNAVAILABLE'],
  ['a broken constraint', { code: '23514' }, 500, 'INTERNAL'],
  ['nothing at all', undefined, 500, 'INTERNAL'],
])('%s becomes a problem that says whether to retry', (_, thrown, status, code) => {
  const error = thrown === undefined ? undefined : Object.assign(new Error('relation "monitors"'), thrown)
  const problem = problemOf(error, 'request-7')
  expect(problem).toMatchObject({ status, code })
  expect(problem.detail).not.toContain('relation')
})
