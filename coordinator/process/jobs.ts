/** The background work that runs at an interval. */

import { hourMs, minuteMs, secondMs } from '../../common/durations.ts'
import { checkIntervalMs } from '../core/safety-net/silence.ts'
import type { WorkContext } from '../features/feature.ts'
import { features } from '../features/list.ts'
import { reportUncovered } from '../flow/alerting/unevaluated.ts'
import { reportUnreached } from '../flow/alerting/unreached.ts'
import { reviewListedProbes } from '../flow/domains/listed-probes.ts'
import { reviewAssignments } from '../flow/fleet/assign.ts'
import { reviewFleet } from '../flow/fleet/fleet.ts'
import { countProbeTests } from '../flow/fleet/probe-figures.ts'
import { rotateWeeks } from '../flow/history/history.ts'
import { compareRefusals } from '../flow/monitors/forwards/refusals.ts'
import { queueMonthlyTests } from '../flow/notifications/monthly-tests.ts'
import { followClock } from '../flow/operations/clock-step.ts'
import { type DeadHostOptions, deadHostJob } from '../flow/operations/dead-host.ts'
import { retryReadiness } from '../flow/operations/readiness.ts'
import type { Job } from '../flow/queues/jobs.ts'
import type { Queue } from '../flow/queues/queue.ts'
import { type SafetyNetContext, safetyNet } from '../flow/safety-net/check.ts'
import { installationReview } from '../flow/warnings/installation.ts'
import { involveTeam } from '../store/alerting/reviews.ts'
import { tidyUp } from '../store/db/housekeeping.ts'
import { expediteChecksForIncidents } from '../store/domains/schedule.ts'
import { forgetFormerDestinations } from '../store/notifications/former-destinations.ts'

export type JobContext = WorkContext &
  SafetyNetContext & { retentionDays: number | null; deadHost?: DeadHostOptions }

export function declareJobs(context: JobContext, queues: readonly Queue[]): Job[] {
  const { database, logger, retentionDays, deadHost } = context
  const review = (name: string, run: Job['run']): Job => ({ name, everyMs: 10 * secondMs, run })
  const expiredRows = features.flatMap((feature) => feature.expiredRows ?? [])
  return [
    { name: 'following the clock', everyMs: 2 * secondMs, run: () => followClock(context, queues) },
    review('reviewing assignments', () => reviewAssignments(context)),
    review('reviewing the fleet', () => reviewFleet(context)),
    review('reviewing listed probes', () => reviewListedProbes(context)),
    review('checking the domains of incidents', () => expediteChecksForIncidents(database.system)),
    review('comparing refused forwards', () => compareRefusals(database.system)),
    review('involving the team', () => involveTeam(database.system)),
    review('reporting what faults no longer cover', () => reportUncovered(context)),
    review('reporting alerts that reach nobody', () => reportUnreached(context)),
    review('forgetting former destinations', () => forgetFormerDestinations(database.system)),
    {
      name: 'looking for silent monitors',
      everyMs: checkIntervalMs(context.silenceMarginMs),
      run: safetyNet(context),
      ifStopped: 'safety_net_stopped',
    },
    {
      ...review('reporting faults of the installation', installationReview(context)),
      ifStopped: 'faults_stopped',
    },
    { name: 'counting the tests of probes', everyMs: 15 * secondMs, run: () => countProbeTests(context) },
    {
      name: 'repeating failed readiness checks',
      everyMs: minuteMs,
      run: () => retryReadiness(context, context.heavyWork),
    },
    {
      name: 'queuing monthly tests',
      everyMs: 5 * minuteMs,
      run: async () => queueMonthlyTests(context, await database.nowMs()),
    },
    { name: 'turning the weeks of results', everyMs: hourMs, run: () => rotateWeeks(context, retentionDays) },
    {
      name: 'tidying up',
      everyMs: hourMs,
      run: async () => logger.debug({ removed: await tidyUp(database.system, expiredRows) }, 'tidied up'),
    },
    ...(deadHost && !context.setup.isDemo ? [deadHostJob({ ...context, ...deadHost })] : []),
    ...features.flatMap(({ jobs = [] }) => jobs.map((declare) => declare(context))),
  ]
}
