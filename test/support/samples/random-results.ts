/** Results that the wire schema accepts: mostly realistic, with odd text and numbers mixed in. */
import { durationMsMax, timeMsMax } from '../../../common/limits.ts'
import { outcomes } from '../../../common/outcomes.ts'
import { systemRuntime, uuidv7 } from '../../../common/runtime.ts'
import type { ResultDetail, TestResult } from '../../../common/wire/results.ts'
import type { Random } from '../../sim/random.ts'

const oddTexts = [
  '',
  ' ',
  'null',
  'NULL',
  '"',
  '\\',
  '\\u0000',
  '\\x41',
  '{a,b}',
  "'",
  '\n',
  '\r\n',
  '\t\x01\x7f',
]
const foreignTexts = ['bereit für Sie', '準備', '😀', '😁', '\u2028', '\ufffd', '\ufeff']
const oddNumbers = [0, 5e-324, 1e-7, 0.0005, 0.1 + 0.2, 1 / 3, 0.127, 0.128, 16.384, 2147483.647, 2147483.648]
const oddDistances = [0, 32_767, 32_768, 2 ** 31 - 1, 2 ** 31].flatMap((ms) => [ms, -ms])

export function randomResult(random: Random, monitor_id: string, nowMs: number): TestResult {
  const { chance, whole } = random
  const rarely = <T>(odd: () => T, usual: T): T => (chance(0.02) ? odd() : usual)
  const orNull = <T>(value: T) => (chance(0.2) ? null : value)
  const id = () => uuidv7({ ...systemRuntime, wallMs: () => nowMs })
  const duration = () =>
    rarely(() => random.pick([...oddNumbers, durationMsMax]), Math.round(random.spread(1, 1e8)) / 1000)
  const near = (ms: number) =>
    rarely(() => random.pick([0, timeMsMax, ...oddDistances.map((by) => ms + by)]), ms + whole(-9, 9000))
  const started_at = nowMs - whole(0, 60_000)
  const tookUs = rarely(() => random.pick([-1500, 499, 500, 2 ** 31 - 1, 2 ** 31]), whole(0, 1e8))
  const finished_at = rarely(() => near(started_at), started_at + Math.round(tookUs / 1000))
  const uptimeUs = Math.round(random.spread(1500, 9e14))
  return {
    id: id(),
    monitor_id,
    generation: rarely(() => random.pick([null, 2 ** 31 - 1]), 1),
    cause: rarely(() => random.pick(['retest', 'open', 'job'] as const), 'slot'),
    job_id: rarely<string | null>(id, null),
    attempt: rarely(() => 1_000_000, 1),
    first_test_id: rarely<string | null>(id, null),
    slot: null,
    slot_at: orNull(near(started_at)),
    started_at,
    sent_at: orNull(near(started_at)),
    returned_at: orNull(near(Math.min(Math.max(finished_at, 2 ** 32), timeMsMax - 2 ** 32))),
    finished_at,
    outcome: chance(0.9) ? 'ok' : random.pick(outcomes),
    rtt_ms: orNull(duration()),
    stages: Array.from({ length: random.pick([0, 1, 3, 3, 3, 30]) }, (_, place) => ({
      name: rarely(() => random.pick([...oddTexts, ...foreignTexts]), `stage ${place}`),
      ms: duration(),
    })),
    stamp_at: orNull(near(started_at)),
    clock_offset_ms: orNull(rarely(() => random.pick([-1e12, ...oddNumbers]), random.between(-50, 50))),
    boot_id: rarely(() => random.pick(['null', 'NULL', 'a.b:c-d']), 'boot'),
    started_uptime_ms: rarely(duration, uptimeUs / 1000),
    finished_uptime_ms: rarely(() => random.pick([1e12, ...oddNumbers]), (uptimeUs + tookUs) / 1000),
    detail: randomDetail(random),
  }
}

function randomDetail(random: Random): ResultDetail {
  const text = () => random.pick(random.chance(0.8) ? oddTexts : foreignTexts)
  const piece = () => random.pick(['', '250 Ok ', 'a'.repeat(random.whole(250, 260)), text()])
  const number = () => random.pick([1e12, random.next(), ...oddNumbers])
  const common: ResultDetail = {
    server_words: `${piece()}${piece()}${piece()}`,
    clock_error_ms: number(),
    mx: 'mx.customer.example',
  }
  const rare: Required<Omit<ResultDetail, 'server_words' | 'clock_error_ms' | 'mx'>> = {
    stage: text(),
    address: text(),
    port: 993,
    attempts: random.pick([0, 1, 2 ** 53 - 1, 1e300]),
    key_type: 'RSA',
    other_certificates: [
      {
        host: text(),
        port: 993,
        certificate: { subject: text(), issuer: text(), valid_from: 0, valid_until: 1 },
      },
    ],
    last_failed_attempt: { outcome: 'unreachable', started_at: 1_800_000_000_000 },
    other_failed_attempt: { outcome: 'deferred', started_at: 1_800_000_000_000 },
    mx_answer: { outcome: 'deferred', server_words: '451 4.3.0 Try again' },
    mx_accepts: true,
    preferred_mx: { outcome: 'unreachable', mx: 'mx1.customer.example' },
    dsn_host: text(),
    dsn_recipient: text(),
    network_ok: true,
    peer_check: 'passed',
    short_timeout_s: 180,
    dsn_status: text(),
    dsn_words: text(),
    reason: text(),
    reason_code: 'relay_cap',
    relay_per_hour: 60,
    clock_suspect: random.chance(0.5),
    first_stamp_at: random.whole(0, timeMsMax),
    via: 'imap',
    filed_as_junk: random.chance(0.5),
    mailbox_wait_ms: random.pick(oddNumbers),
    responder_version: text(),
    findings: [{ what: 'messages', value: number(), limit: number(), level: 'warn' }],
    certificate: { subject: text(), issuer: text(), valid_from: 0, valid_until: timeMsMax },
    login_skipped: 'delay',
    login_delay_s: 60,
    relay: 'relay.example',
    direction: 'both',
    hops: [{ leg: 'out', from: null, by: text(), protocol: null, at: null }],
  }
  const some = (fields: object, share: number) => Object.entries(fields).filter(() => random.chance(share))
  return Object.fromEntries([...some(common, 0.9), ...some(rare, 0.03)])
}
