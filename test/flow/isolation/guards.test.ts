/** The safety net, the reporting of faults and readiness, when they or their sources fail. */
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest'
import { minuteMs } from '../../../common/durations.ts'
import { hangsAfterMs } from '../../../coordinator/core/operations/job-watch.ts'
import { readReadiness, retryReadiness } from '../../../coordinator/flow/operations/readiness.ts'
import { readinessSources } from '../../../coordinator/flow/operations/readiness-sources.ts'
import { type Source, sourceMsMax } from '../../../coordinator/flow/operations/sources.ts'
import { SupervisedJob } from '../../../coordinator/flow/queues/jobs.ts'
import { sharedCheck } from '../../../coordinator/flow/safety-net/shared-check.ts'
import { installationReview } from '../../../coordinator/flow/warnings/installation.ts'
import { installationSources } from '../../../coordinator/flow/warnings/installation-sources.ts'
import { type Host, startHost } from '../../support/clocked/host.ts'
import { Story } from '../../support/clocked/story.ts'
import { queueContextOf } from '../../support/coordinator/all-queues.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { reviewInstallation } from '../../support/warnings/installation.ts'

let host: Host
beforeAll(async () => {
  host = await startHost()
})
afterAll(() => host?.stop())
afterEach(() => vi.restoreAllMocks())

const planted = () => Promise.reject(new Error('planted'))
const newContext = () => ({ ...queueContextOf(host.api.context), rootKey: '' })
const failures = () => host.api.admin`select name, error, attempts from failed_items`

test("the safety net's warning is sent although the disk's space cannot be read", async () => {
  const story = await Story.begin(host, ['eu'])
  await story.onboard('Acme', [{ name: 'IMAP', target: { host: 'mail.example' }, vantages: 1 }])
  await story.admin`insert into silent_monitors select customer_id, id, now(), now(), 'No alert.' from monitors`
  const context = newContext()
  context.setup.embedded = { dataDir: '/nonexistent/mailscout', retentionDays: null }
  await reviewInstallation(context).catch(() => {})
  expect(await story.pass(1)).toEqual([expect.stringContaining('MAILSCOUT FAULT Acme: IMAP: No alert.')])
  expect((await readReadiness(context)).items).toContainEqual(
    expect.objectContaining({ status: 'failing', finding: expect.stringMatching(/disk space: ENOENT/) }),
  )
})

test('a source that throws or hangs leaves its warning open, and a healthy coordinator does not hide it', async () => {
  const story = await Story.begin(host, [])
  const runtime = new FakeRuntime()
  const review = installationReview({ ...newContext(), runtime })
  const elsewhere = installationReview(newContext())
  await elsewhere()
  const source = vi.spyOn(installationSources.replica, 'read').mockReturnValue({ problem: 'it lags' })
  await review()
  await story.admin`update findings set since = since - interval '5 minutes'`
  await review()
  source.mockImplementation(planted)
  await review()
  source.mockImplementation(() => {
    queueMicrotask(() => runtime.advance(sourceMsMax))
    return new Promise(() => {})
  })
  await review()
  expect(await story.admin`select kind, notified, gone_at, closed_at from findings`).toEqual([
    { kind: 'replica', notified: true, gone_at: null, closed_at: null },
  ])
  source.mockRestore()
  await elsewhere()
  expect(await failures()).toMatchObject([{ error: 'no answer within 15 s', attempts: 2 }])
  await review()
  expect(await failures()).toEqual([])
})

test('a review that lacks a vital fact fails with the error of its source', async () => {
  await Story.begin(host, ['eu'])
  const lost = new Error('the connection was lost')
  using _source = vi.spyOn(installationSources.failing_work, 'read').mockRejectedValue(lost)
  await expect(installationReview(newContext())()).rejects.toBe(lost)
})

test('whichever source throws, readiness names it, and keeps other items as they were', async () => {
  await Story.begin(host, ['eu'])
  const context = newContext()
  const whole = (await readReadiness(context)).items
  for (const source of Object.values<Source<never, unknown>>({
    ...installationSources,
    ...readinessSources,
  })) {
    const broken = vi.spyOn(source, 'read').mockImplementation(planted)
    const [first, ...others] = (await readReadiness(context)).items
    expect(first).toMatchObject({
      id: 'incomplete',
      status: 'failing',
      finding: `Reading ${source.what}: planted.`,
    })
    expect(whole).toEqual(expect.arrayContaining(others))
    expect(others.length, source.what).toBeGreaterThan(whole.length / 3)
    broken.mockRestore()
  }
})

test('a source that only readiness uses is tried again until it works', async () => {
  await Story.begin(host, [])
  const context = newContext()
  const broken = vi.spyOn(readinessSources.relay_loads, 'read').mockImplementation(planted)
  await readReadiness(context)
  await retryReadiness(context, context.heavyWork)
  expect(await failures()).toEqual([{ name: 'Reading the load on relays', error: 'planted', attempts: 2 }])
  broken.mockRestore()
  await retryReadiness(context, context.heavyWork)
  expect(await failures()).toEqual([])
})

describe('the watch on the safety net', () => {
  const runtime = new FakeRuntime()
  const coordinator = (check: Parameters<typeof sharedCheck>[2] = async () => {}) =>
    new SupervisedJob(
      { ...host.api.context, runtime },
      {
        name: 'net',
        everyMs: minuteMs,
        run: sharedCheck(host.api.database.system, minuteMs, check),
        ifStopped: 'safety_net_stopped',
      },
    )
  /** The first one gets each check. Returns which of them have a problem afterwards. */
  async function intervals(count: number, ...jobs: SupervisedJob[]): Promise<boolean[]> {
    for (let passed = 0; passed < count; passed++) {
      await host.api.admin`update clock.time set at = at + interval '1 minute'`
      for (const job of jobs) await job.runOnce().catch(() => {})
    }
    return jobs.map(({ problem }) => problem !== null)
  }

  test("another coordinator's check counts once it is completed, not when it is claimed", async () => {
    await Story.begin(host, [])
    const healthy = coordinator()
    const broken = coordinator(planted)
    expect(await intervals(4, healthy, broken)).toEqual([false, false])
    expect(await intervals(2, broken, healthy)).toEqual([false, false])
    expect(await intervals(1, broken, healthy)).toEqual([true, true])
    // It finds its own claim.
    await broken.runOnce()
    expect(broken.problem).not.toBeNull()
    expect(await failures()).toMatchObject([{ attempts: 3 }])
    expect(await intervals(1, healthy, broken)).toEqual([false, false])
  })

  test('runs during a database outage do not count', async () => {
    vi.spyOn(host.api.database, 'problem').mockReturnValue('unavailable')
    expect(await intervals(4, coordinator(planted))).toEqual([false])
  })

  test('a long check is fine while it makes progress', async () => {
    const problems: unknown[] = []
    const job: SupervisedJob = coordinator(async (_, onProgress) => {
      for (const tookMs of [hangsAfterMs - 1, hangsAfterMs - 1, hangsAfterMs]) {
        onProgress()
        runtime.advance(tookMs)
        problems.push(job.problem?.kind)
      }
    })
    expect(await intervals(1, job)).toEqual([false])
    expect(problems).toEqual([undefined, undefined, 'safety_net_stopped'])
  })
})
