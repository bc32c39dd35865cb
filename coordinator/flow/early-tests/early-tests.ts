/**
 * Any sign of trouble starts tests that the schedule would start only later:
 *
 *   a sign ─► the monitors that it concerns ─► a time for each, by server ─► jobs for their locations
 */
import { followUpTimes } from '../../../common/follow-up.ts'
import { jobStartMsMax } from '../../../common/limits.ts'
import { type Runtime, uuidv7 } from '../../../common/runtime.ts'
import { gatherMs } from '../../core/alerting/updates.ts'
import { horizonMs, paceTests } from '../../core/early-tests/pace.ts'
import { announceAll } from '../../store/db/announce.ts'
import {
  claimDueEarlyTests,
  type DueEarlyTest,
  earlyTestsToOrder,
  finishEarlyTests,
  listRestedLocations,
  queueEarlyTests,
  restMs,
} from '../../store/early-tests/early-tests.ts'
import {
  claimDueSigns,
  type DueSign,
  finishSigns,
  listConcerned,
  readBusyServers,
  signsToHandle,
} from '../../store/early-tests/signs.ts'
import { insertJobs } from '../../store/evaluation/evaluation.ts'
import { readMaintenanceOf } from '../../store/monitors/maintenance.ts'
import type { Transaction } from '../context.ts'
import type { Queue } from '../queues/queue.ts'

/** Finding a server's monitors reads all monitors, so it gets only this part of the time. */
const timeShare = 1 / 20

export function signQueue({ runtime }: { runtime: Runtime }): Queue<DueSign> {
  let nextMs = Number.NEGATIVE_INFINITY
  return {
    rows: signsToHandle,
    title: 'Signs of trouble',
    prepare: async () => runtime.monotonicMs() >= nextMs,
    claim: claimDueSigns,
    keyOf: ({ key }) => key,
    async handle(tx, due) {
      const startedMs = runtime.monotonicMs()
      await planTests(tx, due)
      nextMs = startedMs + (runtime.monotonicMs() - startedMs) / timeShare
    },
  }
}

async function planTests({ sql }: Transaction, due: readonly DueSign[]): Promise<void> {
  const nowMs = due[0]?.now_ms ?? 0
  const fresh = due.filter(({ is_handled, due_ms }) => !is_handled && due_ms >= nowMs - horizonMs)
  for (const [kind, ofKind] of Map.groupBy(fresh, ({ sign }) => sign.kind)) {
    const signs = ofKind.map(({ sign }) => sign)
    const monitors = await listConcerned(sql, kind, signs, nowMs)
    const newestMs = Math.max(...ofKind.map(({ due_ms }) => due_ms))
    await queueEarlyTests(sql, paceTests(monitors, await readBusyServers(sql), nowMs), newestMs)
  }
  const keys = due.map(({ key }) => key)
  await finishSigns(sql, keys, restMs)
}

export const earlyTestQueue = (): Queue<DueEarlyTest> => ({
  rows: earlyTestsToOrder,
  title: 'Early test',
  claim: claimDueEarlyTests,
  keyOf: ({ monitor_id }) => monitor_id,
  handle: orderTests,
})

async function orderTests({ sql, runtime }: Transaction, due: readonly DueEarlyTest[]): Promise<void> {
  const keyed = due.filter(({ is_wanted }) => is_wanted).map((one) => ({ ...one, id: one.monitor_id }))
  const maintenanceOf = await readMaintenanceOf(sql, keyed)
  const wanted = keyed.filter((one) => maintenanceOf(one) === null)
  const jobs = (await listRestedLocations(sql, wanted)).map((one) => ({ ...one, id: uuidv7(runtime) }))
  // Like "Test now", they leave a budget what an incident needs.
  const ordered = await insertJobs(sql, jobs, 'confirm', jobStartMsMax, 'test_now')
  const probeIds = new Set(ordered.map(({ probe_id }) => probe_id))
  await announceAll(
    sql,
    'probe',
    [...probeIds].map((probe_id) => ({ probe_id })),
  )
  const orderedIds = new Set(ordered.map(({ monitor_id }) => monitor_id))
  const wantedIds = new Set(wanted.map(({ id }) => id))
  await finishEarlyTests(
    sql,
    due.map(({ customer_id, monitor_id, now_ms, confirming_ms, ...timing }) => {
      const was_ordered = orderedIds.has(monitor_id)
      // A monitor that is being confirmed already gets no job, but its result is awaited too.
      const beganMs = was_ordered ? now_ms : confirming_ms
      const times = wantedIds.has(monitor_id) ? followUpTimes(timing) : null
      const decided_ms = times && beganMs !== null ? beganMs + times.timeoutS * 1000 + gatherMs : null
      return { customer_id, monitor_id, was_ordered, decided_ms }
    }),
  )
}
