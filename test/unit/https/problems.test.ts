import { expect, test } from 'vitest'
import { dayMs, minuteMs } from '../../../common/durations.ts'
import { signInAddress } from '../../../coordinator/commands/sign-in-address.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { diagnose, type Sight } from '../../../coordinator/core/https/problem.ts'
import { type HttpsStatus, problemWords } from '../../../coordinator/core/https/status.ts'
import type { InstallationEvidence } from '../../../coordinator/core/warnings/evidence.ts'
import { httpsFailing } from '../../../coordinator/core/warnings/kinds/installation/https.ts'

const name = 'scout.example'
const [own, other] = ['203.0.113.5', '198.51.100.7']
const behindNat = { interfaces: ['10.0.0.5'] }

test.each<[string | null, Partial<Sight>, RegExp]>([
  ['dns', {}, /finds no public address.* add an A record/],
  ['connection', { resolved: [] }, /finds no public address/],
  ['connection', {}, /cannot connect to port 80.* Open ports 80 and 443/],
  ['connection', { resolved: null }, /cannot connect to port 80/],
  ['connection', behindNat, /cannot connect to port 80.* check that 203.0.113.5 from DNS/],
  ['connection', { resolved: [other] }, /leads to 198.51.100.7.* only at this host \(203.0.113.5\)/],
  ['connection', { resolved: [own, '2001:db8::1'] }, /leads to 2001:db8::1,/],
  ['connection', { was_fetched: true }, /only some.* all countries/],
  ['unauthorized', { ...behindNat, resolved: [other] }, /leads to 198.51.100.7/],
  ['unauthorized', {}, /Another server answers/],
  ['caa', {}, /CAA record forbids/],
  ['rateLimited', {}, /rate limit.* Wait/],
  ['serverInternal', {}, /does not answer/],
  [null, {}, /does not answer/],
  ['somethingNew', {}, /refuses/],
])('a validation that ends in %s with %j says %s', (type, seen, words) => {
  const sight = { resolved: [own], interfaces: ['127.0.0.1', own], was_fetched: false, ...seen }
  const { cause, remedy } = problemWords(name, diagnose({ type, detail: '', is_validation: true }, sight))
  expect(`${cause}. ${remedy}`).toMatch(words)
})

const now_ms = Date.UTC(2031, 0, 6)
const ending = (days: number, of = 90) => ({
  certificate: { from_ms: now_ms + (days - of) * dayMs, until_ms: now_ms + days * dayMs },
})
const failing: HttpsStatus = {
  name,
  certificate: null,
  is_listening: true,
  problem: { code: 'no_record', detail: 'NXDOMAIN' },
  next_ms: now_ms + 10 * minuteMs,
}
const taken = (port: number) => ({ problem: { code: 'port_taken', port, detail: '' } as const })

test.each<[Partial<HttpsStatus>, string | undefined]>([
  [{ problem: null }, undefined],
  [{}, 'scout.example has no certificate yet'],
  [ending(29), undefined],
  [ending(26), 'The certificate of scout.example expires on 1 Feb 2031'],
  [ending(2.9, 6), undefined],
  [ending(2.5, 6), 'The certificate of scout.example expires on 8 Jan 2031'],
  [ending(-1), 'The certificate of scout.example expired on 5 Jan 2031'],
  [{ ...ending(80), ...taken(80) }, undefined],
  [{ ...ending(80), ...taken(443), is_listening: false }, 'scout.example does not answer HTTPS'],
])('with %j, the fault is: %s', (change, state) => {
  const evidence = { now_ms, https: { ...failing, ...change } } as InstallationEvidence
  expect(httpsFailing.observe(evidence)[0]?.facts.text.split('. ')[0]).toBe(state)
})

test.each<[Partial<HttpsStatus> | null, string, RegExp]>([
  [{ ...ending(80), problem: null }, 'https://scout.example', /^$/],
  [ending(20), 'https://scout.example', /expires on 26 Jan 2031.*NXDOMAIN/s],
  [{}, 'http://localhost:8080', /no certificate yet.*A record.*in 10 min, at 2031-01-06 00:10 UTC/s],
  [{ problem: null, next_ms: null }, 'http://localhost:8080', /is asking the certificate authority now/],
  [taken(80), 'http://localhost:8080', /Another program uses port 80.*ss -ltnp.*every few seconds/s],
  [null, 'http://localhost:8080', /is not running/],
])('with %j, the link leads to %s', (change, base, words) => {
  const config = readCoordinatorConfig({ MAILSCOUT_HOST_NAME: name })
  const status = change && { ...failing, ...change }
  const address = signInAddress(config.publicUrl, config, { status, nowMs: now_ms })
  expect([address.base, address.trouble.join('\n')]).toEqual([base, expect.stringMatching(words)])
})
