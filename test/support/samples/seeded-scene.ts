/** An installation behind the real API. What probes and evaluation would write is stored directly. */
import { dayMs, minuteMs } from '../../../common/durations.ts'
import { systemRuntime, uuidv7 } from '../../../common/runtime.ts'
import type { TestResult } from '../../../common/wire/results.ts'
import { announce, announceResults, type LiveKind } from '../../../coordinator/store/db/announce.ts'
import { insertResults } from '../../../coordinator/store/history/insert-results.ts'
import { recordHealthEvidence } from '../../../coordinator/store/ingest/ingest.ts'
import type { Monitor } from '../../../coordinator/web/api/resources.ts'
import { passedTest } from '../../tools/bench/passed-test.ts'
import type { Json, TestApi } from '../coordinator/api.ts'
import { reviewDiagnoses } from '../coordinator/queues.ts'
import { startUptimeOf, uptimeOf } from '../evaluation/uptime.ts'
import { addAssignment, addIncident, addProbe } from './records.ts'
import { queueOf, serverReport } from './server-reports.ts'

type Failure = Pick<TestResult, 'outcome' | 'detail'> & { place: string; text: string }

export const failures = {
  deferred: {
    outcome: 'deferred',
    place: 'deferred',
    text: 'the server defers all mail',
    detail: { mx: 'mx.example.com', stage: 'rcpt', server_words: '452 4.3.1 Insufficient system storage' },
  },
  lost: {
    outcome: 'timeout',
    place: 'accepted_then_lost',
    text: 'mail accepted, not back in 10 min',
    detail: {},
  },
  unknown: {
    outcome: 'bounced',
    place: 'refused',
    text: 'test address vanished',
    detail: { relay: 'smtp.relay.example', dsn_status: '5.1.1', dsn_words: '550 5.1.1 User unknown' },
  },
  expired: {
    outcome: 'tls',
    place: 'tls',
    text: 'TLS failed',
    detail: { reason: 'The certificate has expired' },
  },
} satisfies Record<string, Failure>

export class Scene {
  readonly api: TestApi
  readonly #probes: { id: string; region: string }[] = []
  #incidents = 0

  constructor(api: TestApi) {
    this.api = api
  }

  async send(method: string, path: string, body: object): Promise<Json> {
    const answer = await this.api.operator(method, `/v1${path}`, body)
    if (answer.status >= 300) throw new Error(`${path}: ${JSON.stringify(answer.body)}`)
    return answer.body
  }

  announce = (kind: LiveKind, { id, customer_id }: { id: string; customer_id: string }) =>
    announce(this.api.admin, 'live', { kind, id, customer_id })

  /** Probes that are connected and have just passed a self-check. */
  async addProbes(regions: readonly string[]): Promise<void> {
    const nowMs = Date.now()
    const selfCheck = {
      started_at: nowMs,
      returned_at: nowMs,
      control: true,
      reached: null,
      ...startUptimeOf(nowMs),
    }
    for (const region of regions) {
      const probe = await addProbe(this.api.admin, region)
      this.#probes.push(probe)
      await recordHealthEvidence(this.api.admin, probe.id, [{ domain: 'reference.example', ...selfCheck }])
      await this.api.admin`
        insert into control_trips (id, probe_id, reference, started_at, returned_at, outcome)
        values (${uuidv7(systemRuntime)}, ${probe.id}, 'scout@reference.example', now(), now(), 'ok')`
    }
  }

  /** A customer with a contact, and three monitors that have each passed 30 tests from every location. */
  async addCustomer(name: string, domain: string) {
    const { id: customer_id } = await this.send('POST', '/customers', { name, service_level: 'standard' })
    const owned = { customer_id, name: 'Night shift' }
    const contact = await this.send('POST', '/contacts', {
      ...owned,
      methods: [{ kind: 'sms', address: '+61491570156' }],
    })
    const policy = await this.send('POST', '/escalation-policies', {
      ...owned,
      steps: [{ after_s: 0, contact_ids: [contact.id] }],
    })
    const host = `mail.${domain}`
    const { monitors } = await this.send('POST', '/mail-systems', {
      customer_id,
      name: domain,
      escalation_policy_id: policy.id,
      period_s: 600,
      monitors: [
        { name: `IMAP ${host}`, kind: 'imap', target: { host } },
        { name: `Round trip ${domain}`, kind: 'roundtrip', target: { address: `scout@${domain}` } },
        { name: `Submission ${host}`, kind: 'smtp', target: { host, port: 587 } },
      ],
    })
    for (const monitor of monitors) await this.#addPast(monitor)
    const [imap, roundTrip, submission] = monitors as [Monitor, Monitor, Monitor]
    return { imap, roundTrip, submission }
  }

  async setStatus(monitor: Monitor, decision: Monitor['decision']): Promise<void> {
    await this.api.admin`update monitor_states set decision = ${decision} where monitor_id = ${monitor.id}`
    await this.announce('monitor', monitor)
  }

  /** A failed test from each location, an incident, and its alert to the contact. Returns the incident's id. */
  async fail(monitor: Monitor, { place, text, ...result }: Failure = failures.deferred): Promise<string> {
    const { admin } = this.api
    const { customer_id } = monitor
    const { outcome } = result
    const votes = []
    for (const probe of this.#probes) {
      const failed = { ...testAt(monitor, Date.now() - minuteMs), ...result, returned_at: null, rtt_ms: null }
      await insertResults(admin, probe, [failed])
      await announceResults(admin, [failed])
      votes.push({ probe_id: probe.id, region: probe.region, vote: 'fail', outcome, test_id: failed.id })
    }
    const code = `K${++this.#incidents}QX`
    const { id, pageId, operatorNotificationId } = await addIncident(
      admin,
      monitor,
      this.#probes[0]?.id ?? '',
      code,
    )
    await admin`
      update incidents set cause = ${admin.json({ outcome, place, text, facts: { code: 'verbatim', reason: text } })},
        vantages = ${admin.json(votes)}
      where id = ${id}`
    await admin`update monitor_states set decision_reason = 'quorum_fails' where incident_id = ${id}`
    await admin`delete from pages where id = ${operatorNotificationId}`
    await admin`
      update pages set state = 'accepted', accepted_at = now(), gateway = 'kannel',
        (contact_method_id, contact_id) = (
          select id, contact_id from contact_methods where customer_id = ${customer_id})
      where id = ${pageId}`
    await this.announce('incident', { id, customer_id })
    await this.announce('monitor', monitor)
    return id
  }

  /** A reporter finds the failed tests in the queue, behind a dead content filter. */
  async reportStuck({ id, customer_id }: Monitor): Promise<void> {
    const { admin } = this.api
    const failed = await admin<{ id: string }[]>`select id from full_results where monitor_id = ${id}`
    const incoming = {
      state: 'deferred',
      queue_id: '4F1A2B7C',
      next: 'filter',
      next_name: '127.0.0.1',
      response: 'connect to 127.0.0.1[127.0.0.1]:10024: Connection refused',
    } as const
    const report = serverReport({
      host: 'mx1',
      log: '/var/log/mail.log',
      queue: { ...queueOf(), messages: 214 },
      tests: failed.map((test) => ({ id: test.id, incoming })),
    })
    const { token } = await this.send('POST', '/reporters', { name: 'mx1', customer_id })
    await this.api.as(token)('POST', '/v1/server-reports', report)
    await reviewDiagnoses(this.api.context)
  }

  async #addPast(monitor: Monitor): Promise<void> {
    const { admin } = this.api
    const nowMs = Date.now()
    for (const [index, probe] of this.#probes.entries()) {
      await addAssignment(admin, monitor, probe.id)
      const agoMs = (age: number) => (2 + 10 * (age + index / this.#probes.length)) * minuteMs
      await insertResults(
        admin,
        probe,
        Array.from({ length: 30 }, (_, age) =>
          testAt(monitor, Math.round(nowMs - agoMs(age)), age + 7 * index),
        ),
      )
    }
    await admin`update monitors set created_at = ${nowMs - dayMs} where id = ${monitor.id}`
    await admin`
      update monitor_states set decision = 'up', decision_reason = 'all_well',
        decision_since = ${nowMs - dayMs}, watched_since = ${nowMs - dayMs}
      where monitor_id = ${monitor.id}`
    // No roll-ups are made here, so the history is read from the results.
    await admin`update history set rolled_up_until = date_trunc('day', now() - interval '2 days', 'UTC')`
  }
}

function testAt({ id, customer_id, kind }: Monitor, startedMs: number, variation = 0) {
  const rtt_ms = Math.round((kind === 'roundtrip' ? 1400 : 90) * (1 + Math.sin(variation ** 2) / 8))
  const endMs = startedMs + rtt_ms
  return {
    ...passedTest(id, 0, startedMs),
    id: uuidv7({ ...systemRuntime, wallMs: () => startedMs }),
    customer_id,
    rtt_ms,
    returned_at: endMs,
    finished_at: endMs,
    ...uptimeOf(startedMs, endMs),
  }
}
