/** Any mail server response ends up in a committed row, and no record can block a probe's reports. */

import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import * as fc from 'fast-check'
import { decodeJwt } from 'jose'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { sign } from '../../../common/mail/jws.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import { documents, type ResultBatch } from '../../../common/wire/documents.ts'
import { type CoordinatorFrame, readProbeFrame, writeFrame } from '../../../common/wire/frames.ts'
import { createKeyPair } from '../../../common/wire/keys.ts'
import type { ResultDetail } from '../../../common/wire/results.ts'
import { seal } from '../../../common/wire/seal.ts'
import type { LinkContext } from '../../../coordinator/hub/context.ts'
import { type Connection, receive } from '../../../coordinator/hub/session.ts'
import { createMetrics } from '../../../coordinator/process/metrics.ts'
import { loadCoordinatorKeys } from '../../../coordinator/settings/keys/signing-keys.ts'
import { findProbe } from '../../../coordinator/store/fleet/probe-link.ts'
import { createChecker } from '../../../probe/checks/checker.ts'
import { secretKeysOf } from '../../support/coordinator/api.ts'
import { testSettings } from '../../support/coordinator/settings.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { insertJob } from '../../support/database/insert-job.ts'
import { testPlan } from '../../support/probe/plans.ts'
import {
  healthy,
  noPassword,
  recordingLogger,
  routeTestOf,
  temporaryDirectory,
} from '../../support/probe/probe-parts.ts'
import { newId, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

const key = createKeyPair()
const { logger, lines } = recordingLogger()
const answers: CoordinatorFrame[] = []
let own: TestDatabase
let monitor: WatchedMonitor
let context: LinkContext
let connection: Connection

beforeAll(async () => {
  own = await freshDatabase()
  monitor = await WatchedMonitor.create(own, { regions: ['eu'] })
  const directory = temporaryDirectory()
  const keys = loadCoordinatorKeys(directory.path, systemRuntime)
  directory.remove()
  const secretKeys = secretKeysOf('any key')
  context = {
    ...monitor.context,
    logger,
    keys,
    secretKeys,
    settings: testSettings({ references: [] }),
    counts: { setAside: 0 },
    tokens: { of: () => Promise.reject(new Error('no monitor here uses OAuth')) },
  }
  const probe = {
    ...(await findProbe(own.admin, monitor.probe('eu').id)),
    public_key: key.x,
    key_id: key.kid,
  }
  const socket = { sendFrame: (frame: CoordinatorFrame) => answers.push(frame) }
  connection = { session: { probe, socket } } as unknown as Connection
})
afterAll(() => own.drop())

/** Delivers a frame as probes before 0.3 write it, with unsanitized text. */
const deliver = (frame: object) =>
  receive(context, connection, readProbeFrame(JSON.stringify({ v: 1, ...frame })))

const batchOf = (records: Partial<ResultBatch>): ResultBatch => ({
  boot_id: 'boot',
  health: healthy,
  results: [],
  overdues: [],
  lates: [],
  controls: [],
  ...records,
})

/** Returns the records that the acknowledgement rejects. */
async function report(records: Partial<ResultBatch>) {
  const id = newId()
  const iat = Math.floor(Date.now() / 1000)
  const claims = { body: batchOf(records), iss: monitor.probe('eu').id, aud: context.keys.installation, iat }
  const batch = sign(
    { typ: documents.result_batch.typ, kid: key.kid },
    { ...claims, jti: id },
    key.privateKey,
  )
  await deliver({ type: 'batch', id, batch })
  const ack = answers.at(-1)
  if (ack?.type !== 'ack' || ack.batch_id !== id) throw new Error('the batch was not acknowledged')
  return ack.refused
}

async function job(cause: 'test_now' | 'routes'): Promise<string> {
  const about = { customer_id: monitor.customerId, monitor_id: monitor.id, probe_id: monitor.probe('eu').id }
  const id = newId()
  await insertJob(own.admin, { id, ...about, cause, expires_in_ms: 90_000 })
  return id
}

const failure = (detail: ResultDetail) => monitor.result({ outcome: 'refused', agoS: 30, tookS: 1, detail })
const storedDetail = async (id: string) =>
  (await own.admin`select detail from results where id = ${id}`)[0]?.detail

const broken = 'a\0b \ud83d'
const repaired = 'a\ufffdb \ufffd'

test("an older probe's half emoji and NUL are stored, in results, route tests, health and progress", async () => {
  const detail = { server_words: broken }
  const result = { ...failure(detail), stages: [{ name: broken, ms: 1 }] }
  const times = { started_at: result.started_at, finished_at: result.finished_at }
  const route = routeTestOf(1, { monitor_id: monitor.id, job_id: await job('routes'), ...times, detail })
  const health = { ...healthy, version: broken, inbox_detail: broken }
  expect(await report({ results: [result], routes: [route], health })).toEqual([])
  const job_id = await job('test_now')
  await deliver({ type: 'job_progress', job_id, progress: { so_far: 'deferred', detail } })

  expect(await storedDetail(result.id)).toEqual({ server_words: repaired })
  expect(
    await own.admin`
      select (select detail->>'server_words' from route_tests) as route,
        (select health->>'inbox_detail' from probes) as health,
        (select progress->'detail'->>'server_words' from jobs where id = ${job_id}) as progress`,
  ).toEqual([{ route: repaired, health: repaired, progress: repaired }])
})

test('a probe sends no such text, so an older coordinator can store its reports', async () => {
  const detail = { server_words: broken }
  const signer = { key, issuer: 'probe', audience: 'installation' }
  const sealed = await seal('result_batch', batchOf({ results: [failure(detail)] }), signer)
  expect(decodeJwt(sealed)).toMatchObject({ body: { results: [{ detail: { server_words: repaired } }] } })
  const progress = { so_far: 'deferred', detail } as const
  expect(writeFrame({ v: 1, type: 'job_progress', job_id: newId(), progress })).toContain(repaired)
})

test('a record that the database rejects is set aside and counted, and the others are stored', async () => {
  await own.admin`alter table full_results add constraint no_poison check (detail->>'reason' <> 'poison')`
  const results = ['a', 'poison', 'b', 'c', 'poison'].map((reason) => failure({ reason }))
  const trip = monitor.selfCheck(0)
  expect(await report({ results, controls: [trip] })).toMatchObject([
    { id: results[1]?.id, code: 'RESULT_MALFORMED' },
    { id: results[4]?.id, code: 'RESULT_MALFORMED' },
  ])
  const stored = await Promise.all(results.map(async ({ id }) => (await storedDetail(id))?.reason))
  expect(stored).toEqual(['a', undefined, 'b', 'c', undefined])
  expect(await own.admin`select from control_trips where id = ${trip.id}`).toHaveLength(1)
  const metrics = createMetrics({ database: own.database, runtime: systemRuntime }, () =>
    Promise.reject(new Error('not read here')),
  )
  metrics.watch({ sessions: new Map(), counts: context.counts })
  const scrape = () => metrics.registry.getSingleMetricAsString('mailscout_records_set_aside_total')
  for (const text of [await scrape(), await scrape()]) expect(text).toMatch(/_total 2$/)
  expect(lines.filter(({ msg }) => msg.includes('set aside'))).toMatchObject([
    { record: results[1] },
    { record: results[4] },
  ])
})

test("a batch is acknowledged although the probe's health cannot be stored", async () => {
  await own.admin.unsafe(`
    create function refuse() returns trigger language plpgsql as $$ begin raise 'planted'; end $$;
    create trigger planted before update of health on probes execute function refuse()`)
  expect(await report({ results: [failure({ reason: 'a' })] })).toEqual([])
  await own.admin`drop trigger planted on probes`
  expect(await own.admin`select name from failed_items`).toEqual([
    { name: expect.stringContaining('Storing the health of') },
  ])
})

test('a failure of the database itself sets nothing aside: the batch is not acknowledged', async () => {
  const before = context.counts.setAside
  await own.admin`alter table control_trips rename to hidden_trips`
  await expect(report({ controls: [monitor.selfCheck(0)] })).rejects.toThrow('control_trips')
  await own.admin`alter table hidden_trips rename to control_trips`
  expect(context.counts.setAside).toBe(before)
})

test('any bytes from an SMTP, IMAP or POP3 server end in a committed result', async () => {
  let greeting = Buffer.alloc(0)
  await using server = createServer((socket) =>
    socket
      .on('error', () => {})
      .end(greeting)
      .resume(),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const target = { host: '127.0.0.1', port: (server.address() as AddressInfo).port, tls: 'none' } as const
  const checker = createChecker({
    runtime: systemRuntime,
    identity: { returnAddress: 'rt@eu.probe.example' },
    resolver: { resolveMx: async () => [], resolve4: async () => [], resolve6: async () => [] },
    policy: createAddressPolicy(['127.0.0.0/8']),
    passwordOf: noPassword,
  })
  const starts = { smtp: ['220 ', '554 '], imap: ['* OK ', '* BYE '], pop3: ['+OK ', '-ERR '] }
  const piece = fc.oneof(
    fc.uint8Array({ maxLength: 30 }).map((bytes) => Buffer.from(bytes)),
    fc.constantFrom('\0', 'a', '\\u0000', '\u202e').map((text) => Buffer.from(text)),
    // Runs that are long enough to be truncated, at an odd or an even offset.
    fc.constantFrom(60, 160, 520).map((count) => Buffer.from('\u{1f4e7}'.repeat(count))),
  )
  const kinds = fc.constantFrom('smtp', 'imap', 'pop3')
  await fc.assert(
    fc.property(kinds, fc.nat(2), fc.array(piece, { maxLength: 4 }), async (kind, start, pieces) => {
      greeting = Buffer.concat([Buffer.from(starts[kind][start] ?? ''), ...pieces, Buffer.from('\r\n')])
      const how = { budgetMs: 5000, signal: new AbortController().signal }
      const outcome = await checker.check(testPlan({ kind, target }), how)
      const { detail, stages } = outcome.kind === 'failed' ? outcome.failure : outcome.sent
      const result = { ...failure(detail), stages: [...stages] }
      expect(await report({ results: [result] })).toEqual([])
      expect(await storedDetail(result.id)).toMatchObject({ address: '127.0.0.1' })
    }),
    { numRuns: 200 },
  )
})
