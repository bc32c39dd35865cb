/** The decisions behind `mailscout serve`: what people type, the probe's settings, and readiness. */

import { describe, expect, test } from 'vitest'
import { configOf, probeEnvironment } from '../../../bin/serve/probe-environment.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { plainLine } from '../../../common/terminal-log.ts'
import type { ProbeFact } from '../../../coordinator/core/fleet/probe-fact.ts'
import { builtInProbeId } from '../../../coordinator/core/operations/built-in.ts'
import type { ReadinessFacts } from '../../../coordinator/core/operations/readiness/facts.ts'
import { evaluateReadiness } from '../../../coordinator/core/operations/readiness/readiness.ts'
import { readMailAccount } from '../../../coordinator/manage/settings/mail-account.ts'
import { builtInMailOf } from '../../../coordinator/settings/mail-account.ts'
import { readPublicUrl } from '../../../coordinator/settings/public-url.ts'
import { readProbeConfig } from '../../../probe/config.ts'
import { selfSigned } from '../../../probe/inbox/self-signed.ts'
import { withCentralMail } from '../../../probe/mail/central.ts'
import { probeFact, readyFacts } from '../../support/samples/readiness-samples.ts'

test.each([
  ['Scout.Example', 'https://scout.example'],
  ['http://192.0.2.1:8080/#/settings', 'http://192.0.2.1:8080'],
  ['https://host.example/scout/index.html?x=1', 'https://host.example/scout'],
])('the public URL %s is %s', (typed, stored) => expect(readPublicUrl(typed)).toBe(stored))

test.each(['ftp://host.example', 'https://me:secret@host.example', 'two words'])('%s is refused', (typed) =>
  expect(() => readPublicUrl(typed)).toThrow(/^must /),
)

describe('the mail account', () => {
  const typed = {
    address: 'scout@mail.example',
    password: ` p@ss/w:o?r#d%ü"' `,
    smtp: { host: 'smtp.mail.example' },
    imap: { host: '2001:db8::1' },
  }
  const account = readMailAccount(typed, null)
  const place = { host: '0.0.0.0', port: 8080, dataDir: '/data' }
  const mail = builtInMailOf(account, [])
  const configWith = (given: Record<string, string>) =>
    configOf({ environment: probeEnvironment(place, given, []), mail })
  const parts = { runtime: systemRuntime, secretOf: async () => typed.password }

  test('reaches the probe without its password, and with the usual ports', () => {
    expect(JSON.stringify(mail)).not.toContain('p@ss')
    expect(withCentralMail(configWith({ PORT: '8080' }), mail, parts)).toMatchObject({
      coordinators: ['ws://127.0.0.1:8080/probe'],
      status: undefined,
      inbox: { host: '2001:db8::1', port: 993, tls: 'implicit', user: typed.address },
      relay: { port: 587, tls: 'starttls', login: { user: typed.address } },
    })
  })

  test('is exempt from the address policy on the built-in probe only', () => {
    const remote = readProbeConfig(probeEnvironment(place, {}, []))
    const guarded = { guard: expect.anything() }
    expect(withCentralMail(remote, mail, parts)).toMatchObject({ inbox: guarded, relay: guarded })
    const { inbox, relay, allowTargets } = withCentralMail(configWith({}), mail, parts)
    expect([inbox, relay]).not.toContainEqual(expect.objectContaining(guarded))
    expect(allowTargets).toEqual([])
  })

  test('is overridden as a whole by the environment', () => {
    const given = { MAILSCOUT_INBOX: 'smtp://0.0.0.0:25', MAILSCOUT_RETURN_ADDRESS: 'rt@probe.example' }
    expect(configWith(given)).toMatchObject({ mailSource: 'host', inbox: { kind: 'smtp' }, relay: undefined })
    expect(configWith(given).builtIn).toBeUndefined()
  })

  test('derives its encryption from the port, and refuses a mismatch', () => {
    const smtp = { ...typed.smtp, port: 465 }
    expect(readMailAccount({ ...typed, smtp }, null).smtp.tls).toBe('implicit')
    expect(() => readMailAccount({ ...typed, smtp: { ...smtp, tls: 'starttls' } }, null)).toThrow('smtp.tls')
  })

  test('keeps a masked password for the same hosts only', () => {
    const masked = { ...typed, password: '********' }
    expect(readMailAccount(masked, account).password).toBe(typed.password)
    expect(() => readMailAccount({ ...masked, imap: { host: 'other.example' } }, account)).toThrow('again')
  })

  test.each([{ tls: 'none' }, { verify_tls: false }] as const)(
    'needs the password again for %o, but not on the way back',
    (choice) => {
      const weaker = { ...typed, smtp: { ...typed.smtp, ...choice } }
      const password = '********'
      expect(() => readMailAccount({ ...weaker, password }, account)).toThrow('protect it less')
      const stored = readMailAccount(weaker, account)
      expect(stored.smtp).toMatchObject(choice)
      expect(readMailAccount({ ...weaker, password }, stored)).toEqual(stored)
      expect(readMailAccount({ ...typed, password }, stored)).toEqual(account)
    },
  )

  test('gives its private CA to both servers, and keeps no password for a new one', () => {
    const { cert } = selfSigned('mail.example', systemRuntime)
    const withCa = readMailAccount({ ...typed, ca: cert }, null)
    const config = withCentralMail(configWith({}), builtInMailOf(withCa, []), parts)
    const ca = expect.stringContaining('BEGIN CERTIFICATE')
    expect(config).toMatchObject({ inbox: { ca }, relay: { ca } })
    const masked = { ...typed, password: '********', ca: cert }
    expect(readMailAccount(masked, withCa).password).toBe(typed.password)
    expect(() => readMailAccount(masked, account)).toThrow('again')
    expect(() => readMailAccount({ ...typed, ca: 'pem' }, null)).toThrow('ca must be a complete certificate')
  })
})

describe('readiness with one probe', () => {
  const able = { relay: null, relay_problem: null, port_25: 'unknown' }
  const evaluated = (probe: Partial<ProbeFact>, sending: number, more: Partial<ReadinessFacts> = {}) =>
    evaluateReadiness({
      ...readyFacts,
      built_in: { state: 'running', problem: null },
      references: [],
      probes: [probeFact('local', { id: builtInProbeId, abilities: able, ...probe })],
      monitors: { ...readyFacts.monitors, quorum_max: 1, sending },
      ...more,
    })
  const blocked = { ...able, port_25: 'blocked' }
  const relayed = { ...blocked, relay: 'smtp.mail.example' }

  test.each([
    ['no return address', { return_domain: null }, 0, 'ok', 'only service checks run'],
    ['no return address', { return_domain: null }, 1, 'failing', 'only service checks run'],
    ['port 25 blocked', { abilities: blocked }, 0, 'ok', 'hosting provider probably blocks it'],
    ['port 25 blocked', { abilities: blocked }, 1, 'failing', 'hosting provider probably blocks it'],
    ['a relay', { abilities: relayed }, 1, 'ok', 'can send test messages'],
    [
      'a failing relay',
      { abilities: { ...relayed, relay_problem: '535 no' }, impairments: ['relay_failing' as const] },
      1,
      'failing',
      '535 no',
    ],
  ])('%s, %#', (_, probe, sending, status, finding) => {
    const readiness = evaluated(probe, sending)
    expect(readiness.status).toBe(status)
    expect(readiness.items.find(({ id }) => id === 'outgoing_mail')?.finding).toContain(finding)
  })

  test('one probe is too few for a quorum of two', () => {
    const { items } = evaluated({}, 1, { monitors: readyFacts.monitors })
    expect(items.find(({ id }) => id === 'independent_probes')?.status).toBe('failing')
  })
})

test('a terminal log entry is one line, for any server response', () => {
  const entry = { time: '2026-11-23T03:26:14.123Z', level: 'warn', part: 'probe', msg: '535\r\nno' }
  expect(plainLine({ ...entry, err: { message: 'closed' } })).toBe(
    '2026-11-23T03:26:14Z warn  probe: 535 no: closed\n',
  )
})
