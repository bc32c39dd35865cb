/** The state of the probe, for `/readyz` and `/metrics`. */
import type { Runtime } from '../common/runtime.ts'
import type { Deliverability } from './deliverability/deliverability.ts'
import type { Inbox } from './inbox/inbox.ts'
import type { Coordination } from './link/coordination.ts'
import type { Identity } from './link/identity.ts'
import type { Tester } from './schedule/tester.ts'
import type { Figures, Status } from './status-server.ts'

type Parts = {
  identity: Pick<Identity, 'certificateEndsMs'>
  coordination: Coordination
  tester: Tester
  inbox: Pick<Inbox, 'state' | 'counters'>
  deliverability: Pick<Deliverability, 'counts'>
  runtime: Runtime
}

export function readStatus({
  identity,
  coordination,
  tester,
  inbox,
  deliverability,
  runtime,
}: Parts): Status {
  const nowMs = runtime.wallMs()
  const orders = coordination.assignments.current()
  const assignmentsValid = orders.validUntilMs > nowMs
  const { ok, detail } = inbox.state()
  const trouble = coordination.trouble()
  const { relay_problem: relayProblem } = tester.abilities()
  const storage = coordination.storageProblem()
  const reasons = [
    storage && `the disk is ${storage}: no tests run until DATA_DIR can be written`,
    trouble === undefined ? undefined : `the coordinator: ${trouble}`,
    ok ? undefined : `the inbox: ${detail}`,
    relayProblem ?? undefined,
    assignmentsValid ? undefined : 'no assignments: the probe is waiting for its coordinator',
    identity.certificateEndsMs() > nowMs
      ? undefined
      : "the probe certificate has expired: responders will not trust this probe's clock",
  ].filter((reason) => reason !== undefined)
  const figures: Figures = {
    link_open: {
      value: Number(coordination.isConnected()),
      help: '1 while a session with a coordinator is open',
    },
    inbox_ok: { value: Number(ok), help: '1 while the probe can receive replies' },
    orders_version: {
      value: coordination.assignmentsVersion(),
      help: 'Version of the current assignments',
    },
    orders_left_seconds: {
      value: (orders.validUntilMs - nowMs) / 1000,
      help: 'Time until the assignments expire; negative once they have',
    },
    assignments: { value: orders.assignments.length, help: 'Number of assignments' },
    certificate_left_seconds: {
      value: (identity.certificateEndsMs() - nowMs) / 1000,
      help: 'Time until the probe certificate expires',
    },
    spool_records: {
      value: coordination.spool.depth(),
      help: 'Records that no coordinator has acknowledged',
    },
    spool_dropped_total: {
      value: coordination.spool.dropped(),
      help: 'Records dropped since startup because the queue of unsent results was full',
    },
    ...ofReports(coordination),
    ...ofTests(tester),
    ...ofInbox(inbox),
    ...ofDeliverability(deliverability),
  }
  return { reasons, figures }
}

function ofReports(coordination: Coordination): Figures {
  const { batches, acknowledged, refused, malformed } = coordination.counts()
  return {
    batches_total: { value: batches, help: 'Batches sent since startup' },
    records_acknowledged_total: { value: acknowledged, help: 'Records that the coordinator has stored' },
    records_refused_total: { value: refused, help: 'Records that the coordinator rejected' },
    records_malformed_total: { value: malformed, help: 'Records that could not be sent' },
  }
}

function ofTests(tester: Tester): Figures {
  const { tests_running: running, clock_offset_ms: offsetMs } = tester.health()
  const { started, refused, missedSlots, lateSlots } = tester.counts()
  return {
    tests_running: { value: running, help: 'Tests in progress' },
    tests_started_total: { value: started, help: 'Tests started since startup' },
    tests_refused_total: { value: refused, help: 'Tests that were not run' },
    slots_missed_total: { value: missedSlots, help: 'Scheduled tests that were missed' },
    slots_late_total: {
      value: lateSlots,
      help: 'Scheduled tests that started too late to meet the maximum time to alert',
    },
    clock_offset_ms: {
      value: offsetMs ?? undefined,
      help: 'Clock offset measured by NTP; positive if the clock is behind',
    },
  }
}

function ofDeliverability(deliverability: Parts['deliverability']): Figures {
  const { domains, messages, dropped, threadStarts } = deliverability.counts()
  return {
    domains_checked_total: { value: domains, help: 'Domain checks since startup' },
    messages_authenticated_total: { value: messages, help: 'Replies authenticated since startup' },
    deliverability_dropped_total: {
      value: dropped,
      help: 'Domain checks and replies that did not fit into the queue, or were lost with their thread',
    },
    deliverability_thread_starts_total: {
      value: threadStarts,
      help: 'Starts of the thread that runs the deliverability checks',
    },
  }
}

function ofInbox(inbox: Parts['inbox']): Figures {
  return Object.fromEntries(
    Object.entries(inbox.counters()).map(([name, value]) => [
      `inbox_${name}_total`,
      { value, help: `Inbox: ${name.replaceAll('_', ' ')}` },
    ]),
  )
}
