/** How each problem of a story begins and ends. They are named after the kind of warning. */

import { symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { dayMs } from '../../../common/durations.ts'
import { noteRelayCaps } from '../../../coordinator/flow/fleet/relay-caps.ts'
import type { AdmittedResult } from '../../../coordinator/store/history/compact-form.ts'
import type { Json } from '../coordinator/api.ts'
import { reportBackups } from '../coordinator/backups.ts'
import { temporaryDirectory } from '../probe/probe-parts.ts'
import { roomySpool, serverReport } from '../samples/server-reports.ts'
import { phones, storyStartMs, type WarningStory } from './story.ts'

type Change = (story: WarningStory) => PromiseLike<unknown> | unknown

/** `hold` runs before each review, and has what is not stored or would otherwise expire. */
type Problem = { begin?: Change; hold?: Change; end?: Change }

const setHealth =
  (region: string, health: object): Change =>
  ({ admin }) =>
    admin`update probes set health = ${admin.json(health as never)} where region = ${region}`

/** The account for alerts and a probe's relay are at one server. */
const accountsExpiring =
  (days: number): Change =>
  (story) => {
    const valid_until = storyStartMs + days * dayMs
    const certificate = {
      subject: 'hoster',
      issuer: 'R11',
      valid_from: valid_until - 90 * dayMs,
      valid_until,
    }
    const seen = { host: 'smtp.hoster.example', port: 587, certificate }
    Object.assign(story.setup, { accountCertificates: [{ account: 'alerts', ...seen }] })
    return setHealth('eu', { certificates: [seen] })(story)
  }

const ownHttps = (problem: object | null) => ({
  name: 'scout.example',
  certificate: { from_ms: storyStartMs - 64 * dayMs, until_ms: storyStartMs + 26 * dayMs },
  is_listening: true,
  problem,
  next_ms: null,
})

const selfChecks =
  (outcome: string): Change =>
  async ({ admin }) => {
    await admin`delete from control_trips`
    await admin`
      insert into control_trips (probe_id, id, reference, started_at, outcome)
      select id, gen_random_uuid(), 'scout@reference.example', now(), ${outcome}
      from probes, generate_series(1, 2) where region = 'sa'`
  }

const backups =
  (problem: string | null): Change =>
  ({ setup, admin }) => {
    setup.makesBackups = true
    return reportBackups(admin, { problem, was_tried: true })
  }

function fullDisk(): string {
  const { path, remove } = temporaryDirectory()
  onTestFinished(remove)
  // A file system of the kernel, which has no free space.
  symlinkSync(process.platform === 'linux' ? '/proc' : '/dev', join(path, 'postgres'))
  return path
}

const spool =
  (free_bytes: number): Change =>
  ({ admin }) =>
    admin`
      update reporters set reported_at = now(), review_at = now(),
        state = ${admin.json(serverReport({ spool: { ...roomySpool, free_bytes } }) as never)}`

const awaitRootKey =
  (awaited: object | null): Change =>
  async ({ admin }) => {
    await admin`update monitor_states set state = state || ${admin.json({ awaited_root_key: awaited } as never)}`
    await admin`insert into finding_reviews (customer_id, monitor_id) select customer_id, id from monitors`
  }

async function alice(story: WarningStory): Promise<Json> {
  return (await story.ask('GET', 'contacts')).data.find(({ name }: Json) => name === 'Alice')
}

/** Adds the method unless Alice has it. */
async function sendTests(story: WarningStory, count: number, method: { kind: string; address: string }) {
  const isIt = ({ kind }: Json) => kind === method.kind
  let contact = await alice(story)
  if (!contact.methods.some(isIt)) {
    const methods = [...contact.methods.map(({ kind, address }: Json) => ({ kind, address })), method]
    contact = await story.ask('PATCH', `contacts/${contact.id}`, { methods })
  }
  const test = { contact_id: contact.id, method_id: contact.methods.find(isIt).id }
  for (let sent = 0; sent < count; sent++) await story.ask('POST', 'test-messages', test)
}

export const problems = {
  responder_outdated: { begin: awaitRootKey({ key: 'KEY', since_ms: 0 }), end: awaitRootKey(null) },
  spool_full: { hold: spool(1e9), end: spool(roomySpool.free_bytes) },
  probe: {
    hold: ({ admin }) => admin`update probes set last_seen_at = now() - interval '1 min' where region = 'eu'`,
  },
  inbox: {
    begin: setHealth('us', { inbox_ok: false, inbox_detail: 'login failed' }),
    end: setHealth('us', {}),
  },
  relay: {
    begin: setHealth('ap', { abilities: { relay: 'relay.example', relay_problem: '535 wrong password' } }),
    end: setHealth('ap', {}),
  },
  probe_rejected: {
    begin: ({ admin }) => admin`update probes set rejected_by = 5, monitors_held = 5 where region = 'sa'`,
    end: ({ admin }) => admin`update probes set rejected_by = 0`,
  },
  probe_listed: {
    async begin(story) {
      const { admin } = story
      await story.ask('PATCH', 'settings', { blocklists: [{ zone: 'bl.example' }] })
      const tallies = [{ problem: { seen: { detail: '192.0.2.9 is on bl.example.' } } }]
      await admin`
        insert into domains (probe_id, name, due_at, summary, tallies)
        select id, 'sa.probe.example', now(), '{"blocklist": "bad"}', ${admin.json(tallies)}
        from probes where region = 'sa'
        on conflict (probe_id) do update set summary = excluded.summary`
    },
    end: ({ admin }) => admin`update domains set summary = '{}' where probe_id is not null`,
  },
  relay_capped: {
    async hold({ admin, context }) {
      const [ids] = await admin`
        select (select id from probes where region = 'sa'), (select customer_id from monitors)`
      const detail = { reason_code: 'relay_cap', relay_per_hour: 6 }
      const skipped = { customer_id: ids?.customer_id, outcome: 'not_run', detail } as AdmittedResult
      await noteRelayCaps(context, ids?.id, [skipped])
    },
  },
  reference: { begin: selfChecks('timeout'), end: selfChecks('ok') },
  backup: { hold: backups('the disk is full'), end: backups(null) },
  disk: {
    hold({ setup }) {
      setup.embedded ??= { dataDir: fullDisk(), retentionDays: null }
    },
    end: ({ setup }) => delete setup.embedded,
  },
  replica: {
    hold: ({ setup }) => Object.assign(setup, { replica: { problem: 'it is 2 min behind' } }),
    end: ({ setup }) => Object.assign(setup, { replica: { problem: null } }),
  },
  signing_certificate: {
    async begin({ admin, setup }) {
      setup.certifiedUntilMs = storyStartMs + 13 * dayMs
      // That of us-1 has a successor.
      await admin`
        insert into probe_certificates (probe_id, not_before, not_after, certificate)
        select id, now(), now() + days * interval '1 day', ''
        from probes join (values ('eu', 2), ('us', 2), ('us', 9)) as issued (region, days) using (region)`
    },
    async end({ admin, setup }) {
      setup.certifiedUntilMs = storyStartMs + 90 * dayMs
      await admin`update probe_certificates set not_after = not_after + interval '30 days'`
    },
  },
  account_certificate: { begin: accountsExpiring(2), end: accountsExpiring(89) },
  https: {
    begin: ({ setup }) => Object.assign(setup, { https: ownHttps({ code: 'no_record', detail: '' }) }),
    end: ({ setup }) => Object.assign(setup, { https: ownHttps(null) }),
  },
  report_mailbox: {
    begin: ({ admin }) => admin`
      insert into report_mailbox (account, problem, failing_since)
      values ('reports', 'login failed', now() - interval '1 hour')`,
    end: ({ admin }) => admin`update report_mailbox set problem = null, failing_since = null`,
  },
  sms_exceeded: {
    async begin({ admin }) {
      await admin`update service_levels set sms_per_day = 1`
      await admin`
        with incident as (
          insert into incidents (customer_id, id, monitor_id, code, kind, since_at, opened_at, resolved_at,
            cause, vantages)
          select customer_id, gen_random_uuid(), id, 'K7QX', 'down', now(), now(), now(), '{}', '[]'
          from monitors returning customer_id, id)
        insert into pages (customer_id, id, incident_id, kind, step, round, recipient, address, text, state,
          due_at, accepted_at)
        select customer_id, gen_random_uuid(), id, 'down', 0, round, 'Alice', ${phones.Alice}, 'DOWN',
          'accepted', now(), now()
        from incident, generate_series(1, 2) round`
    },
    hold: ({ admin }) => admin`update pages set accepted_at = now() where kind = 'down'`,
    end: ({ admin }) => admin`update service_levels set sms_per_day = 50`,
  },
  destination_failing: {
    async begin(story) {
      story.providers.answer('teams', ...Array(3).fill({ status: 400, body: 'no such flow' }))
      await sendTests(story, 3, story.providers.methods.teams)
    },
    end: (story) => sendTests(story, 1, story.providers.methods.teams),
  },
  destination_disabled: {
    async begin(story) {
      story.providers.answer('slack', { status: 410 })
      await sendTests(story, 1, story.providers.methods.slack)
    },
    end: (story) => sendTests(story, 1, story.providers.methods.slack),
  },
} satisfies Record<string, Problem>

export type ProblemName = keyof typeof problems
export const problemNames = Object.keys(problems) as ProblemName[]

/** For a problem that has begun before the story was resumed. */
export function holdProblem(story: WarningStory, name: ProblemName): void {
  const { hold }: Problem = problems[name]
  if (hold) story.upkeep.set(name, async () => await hold(story))
}

export async function beginProblem(story: WarningStory, name: ProblemName): Promise<void> {
  const { begin }: Problem = problems[name]
  await begin?.(story)
  holdProblem(story, name)
}

export async function endProblem(story: WarningStory, name: ProblemName): Promise<void> {
  const { end }: Problem = problems[name]
  story.upkeep.delete(name)
  await end?.(story)
}
