/** The probe's side of the link against a fake coordinator, over a real WebSocket. */

import { decodeJwt } from 'jose'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { minuteMs, secondMs } from '../../../common/durations.ts'
import { noProxies } from '../../../common/http/proxies.ts'
import type { Job, TestPlan } from '../../../common/wire/assignment.ts'
import type { CoordinatorFrame, ProbeFrame } from '../../../common/wire/frames.ts'
import { open } from '../../../common/wire/seal.ts'
import { AssignmentBook } from '../../../probe/link/assignments.ts'
import { type Coordination, createCoordination } from '../../../probe/link/coordination.ts'
import { loadIdentity, loadProbeKey } from '../../../probe/link/identity.ts'
import { openStore, type Store } from '../../../probe/store.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { FakeCoordinator } from '../../support/probe/fake-coordinator.ts'
import { Installation } from '../../support/probe/installation.ts'
import { assignmentOf, testPlan, uuidOf } from '../../support/probe/plans.ts'
import {
  enrolledIdentity,
  healthy,
  probeId,
  recordingLogger,
  resultOf,
  returnAddress,
  temporaryDirectory,
} from '../../support/probe/probe-parts.ts'

type Frame<T extends ProbeFrame['type']> = Extract<ProbeFrame, { type: T }>

const home = new Installation()
const stranger = new Installation()
const jobOf = (n: number): Job => ({ id: uuidOf(n), cause: 'confirm', plan: testPlan() })

let runtime: FakeRuntime
let coordinator: FakeCoordinator
let directory: ReturnType<typeof temporaryDirectory>
let opened: { coordination: Coordination; store: Store }[]

beforeEach(async () => {
  runtime = new FakeRuntime()
  directory = temporaryDirectory()
  coordinator = await FakeCoordinator.listen(home, runtime.wallMs)
  opened = []
})
afterEach(async () => {
  for (const { coordination, store } of opened) {
    await coordination.stop()
    if (store.database.isOpen) store.close()
  }
  await coordinator.close()
  directory.remove()
})

/** Starts the link of an enrolled probe. A second call restarts it with the same files. */
async function startProbe(coordinators = [coordinator.url]) {
  const recording = recordingLogger()
  const keyPair = loadProbeKey(directory.path)
  const identity =
    loadIdentity(directory.path, keyPair) ?? enrolledIdentity(home, directory.path, runtime.wallMs())
  coordinator.certificate = identity.certificate()
  const store = openStore(`${directory.path}/probe.sqlite`)
  const { logger } = recording
  const coordination = await createCoordination({
    runtime,
    config: { coordinators, allowTargets: [], dataDir: directory.path },
    proxies: noProxies,
    identity,
    store,
    version: 'test',
    logger,
  })
  opened.push({ coordination, store })
  const jobs: Job[] = []
  coordination.start({
    health: () => healthy,
    onJob: (job) => jobs.push(job),
    discover: () => Promise.reject(),
    checkDomain: () => Promise.reject(),
  })
  runtime.advance(0)
  const put = (n: number): void => {
    coordination.spool.put({ kind: 'result', id: uuidOf(n), body: resultOf(n) })
    coordination.wake()
    runtime.advance(20)
  }
  return { ...recording, identity, store, coordination, jobs, put }
}

async function readBatch(frame: Frame<'batch'>, keyPair = loadProbeKey(directory.path)): Promise<string[]> {
  const { body } = await open('result_batch', frame.batch, {
    trustedKey: (kid) => (kid === keyPair.kid ? keyPair.publicKey : undefined),
    issuer: probeId,
    audience: home.name,
    nowMs: runtime.wallMs(),
  })
  return body.results.map(({ id }) => id)
}
const acknowledge = (batch: Frame<'batch'>): void =>
  coordinator.send({ v: 1, type: 'ack', batch_id: batch.id, refused: [] })

/** Opens a session and acknowledges its first batch, which reports only the probe's health. */
async function startOpenProbe(coordinators = [coordinator.url]) {
  const probe = await startProbe(coordinators)
  acknowledge(await coordinator.take('batch'))
  // Frames are handled in order: once this one is in the log, the acknowledgement has been handled too.
  coordinator.send({ v: 1, type: 'error', code: 'INTERNAL', detail: 'only a mark' })
  await probe.logged('only a mark')
  return probe
}

async function sendAssignments(
  version: number,
  assignmentIds: number[],
  plan: Partial<TestPlan> = {},
): Promise<void> {
  const chunk = await home.page(
    assignmentIds.map((n) => assignmentOf({ id: uuidOf(n) }, plan)),
    probeId,
  )
  const manifest = await home.manifest({ version, page_hashes: [chunk.hash] }, probeId, runtime.wallMs())
  coordinator.send({ v: 1, type: 'manifest', manifest })
  const wanted = await coordinator.take('want_pages')
  expect(wanted.hashes).toEqual([chunk.hash])
  coordinator.send({ v: 1, type: 'page', hash: chunk.hash, page: chunk.jws })
  expect((await coordinator.take('applied')).manifest_version).toBe(version)
}
const ids = ({ assignments }: Coordination): string[] => assignments.current().assignments.map(({ id }) => id)

describe('a session', () => {
  it("opens once both sides have authenticated, and starts with the probe's health", async () => {
    const { coordination } = await startProbe()
    const hello = await coordinator.take('hello')
    expect(hello).toMatchObject({ probe_id: probeId, version: 'test', boot_id: 'boot-1' })
    expect(await readBatch(await coordinator.take('batch'))).toEqual([])
    expect(coordination.isConnected()).toBe(true)
  })

  it("keeps an older coordinator's reason for the doctor, and adds what to do", async () => {
    const detail = 'The document is signed by an unknown key'
    coordinator.greeting = async () => ({ v: 1, type: 'error', code: 'ISSUER_UNKNOWN', detail })
    const { coordination, logged } = await startProbe()
    await logged('no session with this coordinator')
    await runtime.advanceAsync(minuteMs)
    const advice = expect.stringContaining('enroll it again')
    expect(coordination.linkState()).toMatchObject({
      open: null,
      ends: [{ why: `ISSUER_UNKNOWN: ${detail}`, isRefused: true, advice, agoMs: minuteMs }],
    })
  })

  it.each([
    [
      'of another installation',
      async (hello: { nonce: string }) => ({
        coordinator_certificate: await stranger.coordinatorCertificate(runtime.wallMs()),
        proof: await stranger.proof(hello.nonce, probeId, runtime.wallMs()),
      }),
      'ISSUER_UNKNOWN',
    ],
    [
      'that shows a certificate whose key it does not hold',
      async (hello: { nonce: string }) => ({
        proof: await home.proof(hello.nonce, probeId, runtime.wallMs(), {
          key: { ...stranger.coordinator, kid: home.coordinator.kid },
        }),
      }),
      'SIGNATURE_INVALID',
    ],
    [
      'that repeats the proof of another session',
      async () => ({
        proof: await home.proof('o'.repeat(32), probeId, runtime.wallMs()),
      }),
      'DOCUMENT_REPLAYED',
    ],
  ])('is refused to a coordinator %s, which is not retried for ten minutes', async (_, lie, code) => {
    coordinator.greeting = async (hello) =>
      ({ ...(await coordinator.challenge(hello)), ...(await lie(hello)) }) as CoordinatorFrame
    const { coordination, logged, lines } = await startProbe()
    expect((await coordinator.take('error')).code).toBe(code)
    await logged('no session with this coordinator')
    expect(lines.filter((line) => line.code === code).map(({ level }) => level)).toEqual([40, 50])
    expect(coordination.isConnected()).toBe(false)
    await runtime.advanceAsync(10 * minuteMs - secondMs)
    expect(coordinator.connections).toBe(1)
    await runtime.advanceAsync(secondMs)
    await coordinator.take('hello')
  })

  it('goes to the next coordinator when the first cannot be reached', async () => {
    const other = await FakeCoordinator.listen(home, runtime.wallMs)
    await other.close()
    const { logged } = await startProbe([other.url, coordinator.url])
    await logged('reconnecting')
    await runtime.advanceAsync(secondMs)
    await coordinator.take('batch')
  })

  it('backs off from a coordinator that does not know this probe, and says what to do', async () => {
    coordinator.greeting = async () => ({
      v: 1,
      type: 'error',
      code: 'PROBE_UNKNOWN',
      detail: 'No probe has this id',
    })
    const { logged } = await startProbe()
    expect((await logged('PROBE_UNKNOWN')).msg).toMatch(/No probe has this id.*enroll it again/)
    await runtime.advanceAsync(9 * minuteMs)
    expect(coordinator.connections).toBe(1)
  })

  it('rejected because of the clock explains the fix in the log and on the state page, and is retried soon', async () => {
    const detail = 'The document is dated 90 s in the future'
    coordinator.greeting = async () => ({ v: 1, type: 'error', code: 'DOCUMENT_NOT_YET_VALID', detail })
    const { coordination, logged } = await startProbe()
    expect(await logged('no session')).toMatchObject({
      level: 50,
      msg: expect.stringMatching(/90 s in the future.*with NTP/),
    })
    expect(coordination.trouble()).toMatch(/90 s in the future.*with NTP/)
    coordinator.greeting = (hello) => coordinator.challenge(hello)
    await runtime.advanceAsync(2 * secondMs)
    await coordinator.take('batch')
    expect(coordination.trouble()).toBeUndefined()
  })

  it('survives malformed frames, and answers them with an error code', async () => {
    const { coordination, jobs } = await startOpenProbe()
    const nonsense = [
      ['nonsense', 'FRAME_MALFORMED'],
      ['{"v":2,"type":"job"}', 'VERSION_UNSUPPORTED'],
      ['{"v":1,"type":"shutdown"}', 'FRAME_UNEXPECTED'],
      ['{"v":1,"type":"job","job":"x"}', 'FRAME_MALFORMED'],
      ['{"v":1,"type":"challenge"}', 'FRAME_MALFORMED'],
    ] as const
    for (const [text, code] of nonsense) {
      coordinator.sendText(text)
      expect((await coordinator.take('error')).code).toBe(code)
    }
    coordinator.send({ v: 1, type: 'job', job: await home.job(jobOf(50), probeId, runtime.wallMs()) })
    await coordinator.take('job_taken')
    expect(jobs).toHaveLength(1)
    expect(coordination.isConnected()).toBe(true)
  })

  it('ends after 45 s without a frame, and a new one begins', async () => {
    const { logged } = await startOpenProbe()
    runtime.advance(45 * secondMs)
    await logged('nothing received for 45 s')
    await coordinator.take('hello')
    await runtime.advanceAsync(secondMs)
    await coordinator.take('hello')
    expect(coordinator.connections).toBe(2)
  })

  it('that another process with the same identity took over is not taken back at once', async () => {
    const { logged } = await startOpenProbe()
    coordinator.closeSession(4001, 'a newer session has taken over')
    expect((await logged('reconnecting')).code).toBe('SESSION_SUPERSEDED')
    await runtime.advanceAsync(59 * secondMs)
    expect(coordinator.connections).toBe(1)
    await runtime.advanceAsync(secondMs)
    await coordinator.take('batch')
  })

  it('delivers a renewed certificate, which is saved to disk; one for another key is rejected', async () => {
    const { identity, logged } = await startOpenProbe()
    const x = identity.keyPair.x
    const later = runtime.wallMs() + 7 * 24 * 60 * minuteMs
    const renewed = home.probeCertificate(probeId, x, returnAddress, later)
    coordinator.send({ v: 1, type: 'certificate', certificate: renewed })
    await logged('probe certificate renewed')
    expect(loadIdentity(directory.path, identity.keyPair)?.certificate()).toBe(renewed)
    const foreign = [
      home.probeCertificate(probeId, stranger.coordinator.x, returnAddress, later * 2),
      home.probeCertificate(probeId, x, 'victim@elsewhere.example', later),
    ]
    for (const certificate of foreign) {
      coordinator.send({ v: 1, type: 'certificate', certificate })
      expect((await coordinator.take('error')).code).toBe('CERTIFICATE_INVALID')
    }
    coordinator.send({
      v: 1,
      type: 'certificate',
      certificate: stranger.probeCertificate(probeId, x, returnAddress, later),
    })
    expect((await coordinator.take('error')).code).toBe('ISSUER_UNKNOWN')
    expect(identity.certificate()).toBe(renewed)
  })
})

describe('assignments and jobs over the link', () => {
  it('assignments are applied, and still apply after a restart without any coordinator', async () => {
    const { coordination, store } = await startOpenProbe()
    await sendAssignments(1, [101, 102])
    expect(ids(coordination)).toEqual([uuidOf(101), uuidOf(102)])
    await coordination.stop()
    store.close()
    await coordinator.close()
    const again = await startProbe()
    expect(ids(again.coordination)).toEqual([uuidOf(101), uuidOf(102)])
  })

  it('assignments that are being verified as the probe stops are saved before its store closes', async () => {
    const { coordination, store } = await startOpenProbe()
    const chunk = await home.page([assignmentOf({ id: uuidOf(101) })], probeId)
    const manifest = await home.manifest({ version: 1, page_hashes: [chunk.hash] }, probeId, runtime.wallMs())
    coordinator.send({ v: 1, type: 'manifest', manifest })
    await coordinator.take('want_pages')

    const begun = Promise.withResolvers<void>()
    const { acceptChunk } = AssignmentBook.prototype
    using _spy = vi.spyOn(AssignmentBook.prototype, 'acceptChunk').mockImplementation(function (
      this: AssignmentBook,
      ...args
    ) {
      begun.resolve()
      return acceptChunk.apply(this, args)
    })
    coordinator.send({ v: 1, type: 'page', hash: chunk.hash, page: chunk.jws })
    await begun.promise
    await coordination.stop()
    expect(store.database.prepare('SELECT hash FROM order_pages').all()).toEqual([{ hash: chunk.hash }])
  })

  it('outdated or foreign assignments, or a chunk with a wrong hash, are rejected with a code, and the old ones stay', async () => {
    const { coordination, lines } = await startOpenProbe()
    await sendAssignments(5, [101])
    const nowMs = runtime.wallMs()
    const refused = async (manifest: string, code: string) => {
      coordinator.send({ v: 1, type: 'manifest', manifest })
      expect((await coordinator.take('error')).code).toBe(code)
    }
    await refused(await home.manifest({ version: 4 }, probeId, nowMs), 'DOCUMENT_OUTDATED')
    await refused(await home.manifest({ version: 6 }, uuidOf(7), nowMs), 'AUDIENCE_WRONG')
    await refused(await stranger.manifest({ version: 6 }, probeId, nowMs), 'ISSUER_UNKNOWN')
    const named = await home.page([], probeId)
    const sent = await home.page([assignmentOf()], probeId)
    coordinator.send({
      v: 1,
      type: 'manifest',
      manifest: await home.manifest({ version: 6, page_hashes: [named.hash] }, probeId, nowMs),
    })
    await coordinator.take('want_pages')
    coordinator.send({ v: 1, type: 'page', hash: named.hash, page: sent.jws })
    expect((await coordinator.take('error')).code).toBe('SIGNATURE_INVALID')
    expect(ids(coordination)).toEqual([uuidOf(101)])
    expect(lines.filter(({ msg }) => msg.startsWith('rejected a frame from the coordinator'))).toHaveLength(4)
  })

  it('a replayed, expired or foreign job is rejected with a code', async () => {
    const { jobs } = await startOpenProbe()
    const nowMs = runtime.wallMs()
    const good = await home.job(jobOf(50), probeId, nowMs)
    coordinator.send({ v: 1, type: 'job', job: good })
    expect((await coordinator.take('job_taken')).job_id).toBe(uuidOf(50))
    const refused = [
      [good, 'DOCUMENT_REPLAYED'],
      [await home.job(jobOf(51), probeId, nowMs - 4 * minuteMs), 'DOCUMENT_EXPIRED'],
      [await home.job(jobOf(52), uuidOf(7), nowMs), 'AUDIENCE_WRONG'],
      [await stranger.job(jobOf(53), probeId, nowMs), 'ISSUER_UNKNOWN'],
    ] as const
    for (const [job, code] of refused) {
      coordinator.send({ v: 1, type: 'job', job })
      expect((await coordinator.take('error')).code).toBe(code)
    }
    expect(jobs).toEqual([jobOf(50)])
  })

  it('a job that was accepted before a restart is rejected as a replay', async () => {
    const first = await startOpenProbe()
    const job = await home.job(jobOf(50), probeId, runtime.wallMs())
    coordinator.send({ v: 1, type: 'job', job })
    await coordinator.take('job_taken')
    await first.coordination.stop()
    first.store.close()
    const again = await startOpenProbe()
    coordinator.send({ v: 1, type: 'job', job })
    expect((await coordinator.take('error')).code).toBe('DOCUMENT_REPLAYED')
    expect(again.jobs).toEqual([])
  })
})

describe('the first test of a monitor with a login', () => {
  const secret = uuidOf(901)
  const target = {
    host: 'imap.acme.example',
    port: 993,
    tls: 'implicit',
    auth: { user: 'scout', secret },
  } as const
  const first: Job = { id: uuidOf(60), cause: 'test_now', plan: testPlan({ kind: 'imap', target }) }
  const order = async () =>
    coordinator.send({ v: 1, type: 'job', job: await home.job(first, probeId, runtime.wallMs()) })

  it('starts once the password is there, which is requested again if no answer comes', async () => {
    const { jobs } = await startOpenProbe()
    await order()
    await coordinator.take('want_secrets')
    await runtime.advanceAsync(10 * secondMs)
    expect(jobs).toEqual([])
    const { x } = decodeJwt<{ body: { x: string } }>((await coordinator.take('want_secrets')).request).body
    const secrets = await home.secrets(x, { [secret]: 'hunter2' }, probeId, runtime.wallMs())
    coordinator.send({ v: 1, type: 'secrets', secrets })
    await expect.poll(() => jobs).toEqual([first])
  })

  it('starts after 30 s without it, so that its result reports the missing password', async () => {
    const { jobs } = await startOpenProbe()
    await order()
    await coordinator.take('job_taken')
    for (let tries = 0; tries < 3; tries++) {
      expect(jobs).toEqual([])
      await runtime.advanceAsync(10 * secondMs)
    }
    await expect.poll(() => jobs).toEqual([first])
  })

  it('is left for the next start by a probe that is stopping', async () => {
    const stopping = await startOpenProbe()
    await stopping.coordination.stopTakingJobs()
    await order()
    coordinator.send({ v: 1, type: 'error', code: 'INTERNAL', detail: 'after the job' })
    await stopping.logged('after the job')
    await stopping.coordination.stop()
    stopping.store.close()
    const { jobs, coordination } = await startOpenProbe()
    await order()
    await coordinator.take('job_taken')
    // A job that was acknowledged is never sent again, so it must start before the probe stops.
    await coordination.stopTakingJobs()
    expect([stopping.jobs, jobs]).toEqual([[], [first]])
  })
})

describe('results over the link', () => {
  it('whose acknowledgement was lost are sent again in the next session, each once', async () => {
    const { put, coordination, logged } = await startOpenProbe()
    put(1)
    expect(await readBatch(await coordinator.take('batch'))).toEqual([uuidOf(1)])
    coordinator.drop()
    await logged('reconnecting')
    put(2)
    await runtime.advanceAsync(secondMs)
    const again = await coordinator.take('batch')
    expect(await readBatch(again)).toEqual([uuidOf(1), uuidOf(2)])
    acknowledge(again)
    put(3)
    const next = await coordinator.take('batch')
    expect(await readBatch(next)).toEqual([uuidOf(3)])
    acknowledge(next)
    await coordination.drained()
    expect(coordination.spool.depth()).toBe(0)
  })

  it('survive a restart: unacknowledged ones are sent again', async () => {
    const first = await startOpenProbe()
    first.put(1)
    await coordinator.take('batch')
    await first.coordination.stop()
    first.store.close()
    await startProbe()
    expect(await readBatch(await coordinator.take('batch'))).toEqual([uuidOf(1)])
  })
})

describe('the password of a login', () => {
  const secret = uuidOf(900)
  const auth = { user: 'scout', secret }
  const login: Partial<TestPlan> = {
    kind: 'imap',
    target: { host: 'imap.acme.example', port: 993, tls: 'implicit', auth },
  }

  /** Waits for the next request, and answers it. */
  async function give(password: string): Promise<void> {
    const { request } = await coordinator.take('want_secrets')
    const { keyPair } = loadIdentity(directory.path, loadProbeKey(directory.path)) ?? {}
    const { body } = await open('secrets_request', request, {
      trustedKey: (kid) => (kid === keyPair?.kid ? keyPair.publicKey : undefined),
      issuer: probeId,
      audience: home.name,
      nowMs: runtime.wallMs(),
    })
    expect(body.secrets).toEqual([secret])
    const secrets = await home.secrets(body.x, { [secret]: password }, probeId, runtime.wallMs())
    coordinator.send({ v: 1, type: 'secrets', secrets })
  }

  it('is requested once an assignment names it, and again after a restart, because it is kept only in memory', async () => {
    const { coordination, store, lines } = await startOpenProbe()
    await sendAssignments(1, [1, 2], login)
    const waiting = coordination.passwordOf(secret, secondMs)
    await give('hunter2')
    expect(await waiting).toBe('hunter2')
    expect(JSON.stringify(lines)).not.toContain('hunter2')

    await coordination.stop()
    store.close()
    const again = await startOpenProbe()
    const waitingAgain = again.coordination.passwordOf(secret, secondMs)
    await give('hunter2')
    expect(await waitingAgain).toBe('hunter2')
  })

  it('that did not arrive is requested again in the next session', async () => {
    const { coordination, logged } = await startOpenProbe()
    await sendAssignments(1, [1], login)
    await coordinator.take('want_secrets')
    coordinator.drop()
    await logged('reconnecting')
    await runtime.advanceAsync(secondMs)
    const waiting = coordination.passwordOf(secret, secondMs)
    await give('hunter2')
    expect(await waiting).toBe('hunter2')
  })
})
