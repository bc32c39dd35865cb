/** A monitor as the API and the event stream show it. */
import { type Static, Type } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import { monitorSettings } from '../../contract/monitor-settings.ts'
import {
  CustomerId,
  field,
  Id,
  IncidentId,
  Int,
  MonitorId,
  Num,
  oneOf,
  orNull,
  PolicyId,
  ProbeId,
  SystemId,
  Text,
  Time,
} from '../../contract/schemas.ts'
import { domainOfTarget } from '../../core/judgement/contradiction.ts'
import { standingVerdict } from '../../core/judgement/verdict.ts'
import { type Lack, lacks } from '../../core/promise/lacks.ts'
import {
  type Backing,
  isProofWaived,
  type PromisedVantage,
  promise,
  reachOf,
} from '../../core/promise/promise.ts'
import { showTarget } from '../../manage/login.ts'
import type { MonitorRow, StandingTest } from '../../store/monitors/monitors.ts'
import { at, isoOrNull } from '../views.ts'
import {
  Certificate,
  expiryNotices,
  limitNotices,
  metCertificates,
  showCertificate,
} from './monitor-certificates.ts'
import { blockNotice, failingRoutes, filedAsJunk, Notice, Route, showRoute } from './monitor-routes.ts'

export const decisions = ['pending', 'up', 'slow', 'suspected', 'partial', 'down', 'unconfirmed'] as const
export const verdicts = ['pass', 'slow', 'fail', 'abstain', 'no_data'] as const

export const Verdict = Type.Object({
  probe_id: ProbeId,
  probe_name: field(Text, 'The name of the probe', 'Virginia'),
  region: field(Text, 'The region of the probe', 'us-east-1'),
  verdict: field(
    oneOf(...verdicts),
    '`abstain`: its word does not count, for example because it has not proved its own health. ' +
      '`no_data`: it has no test to go by',
    'pass',
  ),
  at: field(orNull(Time), 'When its last test ended; null: it has made none', at('15:13:52.865')),
  reason: field(Text, 'Why: `returned`, `failed`, `probe_unproven`, … There may be more one day', 'returned'),
  rtt_ms: field(orNull(Num), 'The round trip of that test in milliseconds; null: no mail came back', 4210.7),
})

const InMaintenance = Type.Object({
  id: field(Id, 'The maintenance window', '01a1f867-e5a7-78e8-8bec-d7b03898d190'),
  ends_at: field(
    orNull(Time),
    'When maintenance ends; null: windows follow each other, and no end can be seen',
    '2026-11-29T03:00:00.000Z',
  ),
})

const Pause = Type.Object({
  since: field(Time, 'When it was paused', at('16:09:20.310')),
  until: field(orNull(Time), 'When tests go on; null: when somebody resumes them', null),
  by: field(Text, 'Who paused it', 'Ann Lee'),
})

const Recovery = Type.Object({
  since: field(Time, 'Since when mail has been back', at('16:09:20.310')),
  closes_at: field(Time, 'When the incident closes if mail stays', at('16:39:20.310')),
})

const bound = 'The longest time from the first second of an outage until a gateway has the SMS, in seconds'

export const Monitor = Type.Object({
  id: field(MonitorId, 'The id of the monitor'),
  customer_id: CustomerId,
  customer_name: field(Text, "The customer's name", 'Acme'),
  ...monitorSettings,
  escalation_policy_id: field(orNull(PolicyId), 'Who is paged; null: nobody'),
  mail_system_id: field(orNull(SystemId), 'The mail system to which it belongs; null: none', null),
  mail_system_name: field(orNull(Text), 'The name of that', null),
  generation: field(Int, 'How often probes have been given new orders for it', 1),
  created_at: field(Time, 'When it was created', '2026-10-05T08:31:02.071Z'),
  decision: field(
    oneOf(...decisions),
    'What the quorum makes of the tests. `pending`: no mail has come back yet. `suspected`: the other ' +
      'vantages are being asked. `partial`: mail fails from some of them, and nobody is paged. ' +
      '`unconfirmed`: too few healthy probes can tell',
    'up',
  ),
  decision_reason: field(
    Text,
    'Why: `first_return`, `quorum_fails`, `recovered`, … There may be more one day',
    'first_return',
  ),
  decision_since: field(Time, 'When it was decided', '2026-10-05T09:02:44.190Z'),
  incident_id: field(orNull(IncidentId), 'The open incident; null: there is none', null),
  maintenance: Type.Union([InMaintenance, Type.Null()], {
    description: 'The maintenance that is under way, in which nobody is paged; null: there is none',
    examples: [null],
  }),
  pause: Type.Union([Pause, Type.Null()], {
    description: 'It is not tested, and `decision` says nothing of the mail; null: it runs',
    examples: [null],
  }),
  recovery: Type.Union([Recovery, Type.Null()], {
    description:
      'Where mail comes and goes, the incident stays open for a while after mail is back; null: no ' +
      'incident is open, or mail is not back',
    examples: [null],
  }),
  verdicts: Type.Array(Verdict, { description: 'What each vantage last said' }),
  notices: Type.Array(Notice, {
    description: 'What somebody should look into. It is no outage, and nobody is paged',
    examples: [[]],
  }),
  routes: Type.Array(Route, {
    description:
      'The ways to the target, if there are several: each mail server over each address family. One ' +
      'vantage tests each by itself every hour. These tests never vote',
  }),
  certificates: Type.Array(Certificate, {
    description: 'What the newest tests met under TLS: one for each server',
  }),
  detection_bound_s: field(
    Num,
    `${bound}, while all vantages are well. If many mail systems fail at once, it may take 180 seconds more`,
    1660,
  ),
  detection_bound_now_s: field(
    orNull(Num),
    `${bound}, with the vantages that are well at this moment; null: nothing can be promised, and ` +
      '`detection_bound_lacks` says why',
    1660,
  ),
  detection_bound_lacks: Type.Array(
    Type.Unsafe<Lack>({
      type: 'string',
      description: `One of ${lacks.join(', ')}; there may be more one day`,
    }),
    {
      description:
        'What is missing for a promise at this moment. `policy`: nobody is paged. `contact`: no step of ' +
        'the policy reaches a phone. `gateway`: none is set that reaches phones. `gateway_answer`: none ' +
        'takes messages, or they do not arrive. `return`: no mail has come back yet. `vantages`: too ' +
        'few are well for the quorum. `proof`: too few can prove their own health, which needs a ' +
        'reference mail system that answers. `running`: it is paused',
      examples: [[]],
    },
  ),
})
export type Monitor = Static<typeof Monitor>

export function showMonitor(
  {
    standing,
    blocks,
    junk,
    routes,
    now_ms,
    created_at,
    decision_since,
    decision,
    maintenance,
    recovery,
    steps,
    pause,
    resume_at,
    ...row
  }: MonitorRow,
  backing: Backing,
): Monitor {
  const counted = (test: StandingTest['test']) =>
    test !== null && !test.doubted && isProofWaived(row, backing)
      ? { ...test, proof_waived: true as const }
      : test
  const vantages = standing.map((vantage) => ({
    ...vantage,
    ...standingVerdict(counted(vantage.test), vantage, row, now_ms),
  }))
  // Before the first return nobody is paged.
  const watched = {
    ...row,
    domain: domainOfTarget(row.target),
    pending: decision === 'pending',
    paused: pause !== null,
  }
  const certificates = metCertificates({ target: row.target, standing, routes })
  const promised = promise(watched, vantages.map(promisedVantage), reachOf(steps), backing)
  return {
    ...row,
    target: showTarget(row.target),
    maintenance:
      maintenance === null
        ? null
        : { id: maintenance.id, ends_at: maintenance.endless ? null : isoTime(maintenance.ends_ms) },
    pause: pause && { since: isoTime(pause.since_ms), until: isoOrNull(resume_at), by: pause.by },
    recovery:
      recovery === null
        ? null
        : { since: isoTime(recovery.since_ms), closes_at: isoTime(recovery.closes_ms) },
    decision: decision as Monitor['decision'],
    created_at: isoTime(created_at),
    decision_since: isoTime(decision_since),
    verdicts: vantages.map(showVerdict),
    notices: [
      ...blocks.map(blockNotice),
      ...junk.map(filedAsJunk),
      ...failingRoutes(routes, now_ms, decision === 'up' || decision === 'slow'),
      ...expiryNotices(certificates, now_ms),
      ...limitNotices(standing),
    ],
    routes: routes.map((route) => showRoute(route, now_ms)),
    certificates: certificates.map(showCertificate),
    detection_bound_s: promised.contract_s,
    detection_bound_now_s: promised.now_s,
    detection_bound_lacks: promised.lacks,
  }
}

type JudgedVantage = StandingTest & ReturnType<typeof standingVerdict>

function showVerdict({
  test,
  probe_id,
  probe_name,
  region,
  rtt_ms,
  verdict,
  reason,
}: JudgedVantage): Static<typeof Verdict> {
  return {
    probe_id,
    probe_name,
    region,
    verdict,
    at: isoOrNull(test?.finished_ms ?? null),
    reason,
    rtt_ms,
  }
}

/**
 * Slots start by the probe's own clock, so its offset counts, rounded to seconds: the budget covers the rest.
 * A vantage that still awaits its proof of health could not report an outage either.
 */
function promisedVantage({
  phase_ms,
  clock_offset_ms,
  verdict,
  reason,
  ...vantage
}: JudgedVantage): PromisedVantage {
  const start_ms = phase_ms + Math.round((clock_offset_ms ?? 0) / 1000) * 1000
  return { ...vantage, start_ms, verdict: reason === 'awaiting_proof' ? 'abstain' : verdict }
}
