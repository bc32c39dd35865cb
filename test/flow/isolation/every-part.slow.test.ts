/** Each job, source of warnings and step after ingest throws in turn. */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest'
import { minuteMs } from '../../../common/durations.ts'
import { kindOf } from '../../../coordinator/core/warnings/kinds.ts'
import { ingestBatch } from '../../../coordinator/flow/ingest/ingest.ts'
import { stepRetryQueue } from '../../../coordinator/flow/ingest/step-retry-queue.ts'
import { stepsAfterIngest } from '../../../coordinator/flow/ingest/steps.ts'
import type { Source } from '../../../coordinator/flow/operations/sources.ts'
import { type Job, SupervisedJob } from '../../../coordinator/flow/queues/jobs.ts'
import {
  impactSources,
  installationSources,
} from '../../../coordinator/flow/warnings/installation-sources.ts'
import { declareJobs, type JobContext } from '../../../coordinator/process/jobs.ts'
import { SelfAlerts } from '../../../coordinator/process/self-monitoring/self-alerts.ts'
import { type Host, startHost } from '../../support/clocked/host.ts'
import { Story } from '../../support/clocked/story.ts'
import { queueContextOf } from '../../support/coordinator/all-queues.ts'
import { stepsOf } from '../../support/coordinator/queues.ts'
import { testSettings } from '../../support/coordinator/settings.ts'
import { newId } from '../../support/samples/watched-monitor.ts'
import { firstInGate } from '../../support/thorough.ts'

let host: Host
let folder: string
beforeAll(async () => {
  host = await startHost()
  folder = await mkdtemp(join(tmpdir(), 'mailscout-parts-'))
})
afterEach(() => vi.restoreAllMocks())
afterAll(() => Promise.all([host?.stop(), rm(folder, { recursive: true })]))

function planted(): never {
  throw new Error('planted')
}

/** `told`: what the operator reads. */
type Part = { name: string; told: RegExp; plant(jobs: Job[], brokenId: string): unknown }

const fault = (name: string) => new RegExp(`^MAILSCOUT FAULT ${name}: It keeps failing: "planted`, 'i')
const down = (cause: string) => new RegExp(`^MAILSCOUT DOWN .*: ${cause}. An outage may go unreported`)
const noFaults = down('it cannot report faults')

/** Every other part gives a fault. */
const vital: Record<string, RegExp> = {
  'job looking for silent monitors': down('its safety net has stopped'),
  'job reporting faults of the installation': noFaults,
  'source failing_work': noFaults,
  'source silent_monitors': noFaults,
  'check background_work': noFaults,
  'check silence': noFaults,
}

// Declaring a job reads nothing.
const declared = declareJobs({ database: {}, settings: testSettings() } as unknown as JobContext, [])

const parts: Part[] = [
  ...declared.map(
    ({ name }, index): Part => ({
      name: `job ${name}`,
      told: fault(name),
      plant: (jobs) => vi.spyOn(jobs[index] as Job, 'run').mockImplementation(planted),
    }),
  ),
  ...Object.entries<Source<never, unknown>>({ ...installationSources, ...impactSources }).map(
    ([key, source]) => ({
      name: `source ${key}`,
      told: fault(`Reading ${source.what}`),
      plant: () => vi.spyOn(source, 'read').mockImplementation(planted),
    }),
  ),
  // One check of each subject stands for the others, besides the two that are vital.
  ...(['disk', 'inbox', 'background_work', 'silence'] as const).map((kind) => ({
    name: `check ${kind}`,
    told: fault(`Checking for "${kindOf(kind).title}"`),
    plant: () => vi.spyOn(kindOf(kind), 'observe').mockImplementation(planted),
  })),
  ...stepsAfterIngest.map(
    (step): Part => ({
      name: `step ${step.name}`,
      told: fault(`Processing results for Odd \\(Acme\\), ${step.name}`),
      plant(_, brokenId) {
        const { run } = step
        vi.spyOn(step, 'run').mockImplementation((context, records, probe) =>
          JSON.stringify(records).includes(brokenId) ? planted() : run(context, records, probe),
        )
      },
    }),
  ),
]

/** The story's probes report neither per-MX checks nor attempts by themselves. */
async function reportRareRecords(story: Story, monitor_id: string): Promise<void> {
  const nowMs = host.now.wallMs
  const times = { started_at: nowMs, returned_at: nowMs, finished_at: nowMs, rtt_ms: 0, clock_offset_ms: 0 }
  const passed = { route: { mx: 'odd.example', family: 'ipv4' }, outcome: 'ok', detail: {} } as const
  const routes = [{ id: newId(), job_id: newId(), monitor_id, ...times, ...passed }]
  const attempts = [{ monitor_id, test_id: newId(), started_at: nowMs, failure: null }]
  for (const probe of story.probes)
    await ingestBatch(host.api.context, probe, { ...probe.batchOf([]), routes, attempts })
}

/** The gate has the vital parts, and the first two of each other sort. */
const sortOf = ({ name }: Part) => (name in vital ? name : name.split(' ')[0])
const chosen = [...Map.groupBy(parts, sortOf).values()].flatMap((ofSort) => firstInGate(2, ofSort))

test.each(chosen)(
  "$name: another monitor's outage alerts, and the operator is told",
  async ({ name, told, plant }) => {
    const story = await Story.begin(host, ['eu'])
    const context = {
      ...queueContextOf(host.api.context),
      retentionDays: null,
      silenceMarginMs: 3 * minuteMs,
    }
    const monitors = ['Odd', 'Mail'].map((name) => ({
      name,
      target: { host: `${name.toLowerCase()}.example` },
      vantages: 1,
      period_s: 60,
    }))
    const brokenId = (await story.onboard('Acme', monitors)).monitors[0].id
    const jobs = declareJobs(context, [])
    plant(jobs, brokenId)
    // To save time, the healthy jobs that report nothing are left out.
    const running = jobs
      .filter(({ run, ifStopped }) => ifStopped || vi.isMockFunction(run))
      .map((job) => new SupervisedJob(context, job))
    const alerts = new SelfAlerts({ ...context, host: 'one', outageFile: join(folder, name) })
    const retrySteps = stepsOf(context, stepRetryQueue(context))
    // The story itself would end at the first error.
    story.work.disabled.add('step retries')
    story.work.runJobs = async () => {
      await retrySteps().catch(() => {})
      for (const job of running) await job.runOnce().catch(() => {})
      await alerts.observe(running.find(({ problem }) => problem)?.problem ?? null)
      await story.admin`update findings set since = since - interval '5 minutes' where pending_seen_at is not null`
    }

    await story.pass(1)
    // Attempts are taken only from probes that the monitor has been assigned to.
    await reportRareRecords(story, brokenId)
    story.serverOf('mail.example').isUp = false
    await story.pass(3)
    await alerts.saved()

    const textsTo = (whom: string) => story.delivered.filter(({ to }) => to === whom).map(({ text }) => text)
    expect(textsTo('Acme')).toEqual([expect.stringMatching(/^DOWN Mail/)])
    expect(textsTo('operator')).toContainEqual(expect.stringMatching(vital[name] ?? told))
    if (!(name in vital)) expect(textsTo('operator')).toHaveLength(1)
  },
)
