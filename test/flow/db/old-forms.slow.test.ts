/** Rows in the forms of versions up to 0.7. Their sentences stay as they are when today's are reworded. */
import { expect, onTestFinished, test } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import type { SqlPool } from '../../../coordinator/store/db/connection.ts'
import { openDatabase } from '../../../coordinator/store/db/database.ts'
import { sendingThrough, testSettings } from '../../support/coordinator/settings.ts'
import { customerWithMonitor, databaseOfRelease } from '../../support/database/released.ts'
import { sendNextNotification } from '../../support/notifications/sending.ts'
import { newId } from '../../support/samples/watched-monitor.ts'

/** Of the customer, its monitor, and whatever else there is only one of. */
const id = newId()

/** The migrations up to 0.8 have left these forms as they were. */
async function upgradedWith(store: (sql: SqlPool) => Promise<unknown>) {
  const { address, admin, drop } = await databaseOfRelease(131)
  onTestFinished(drop)
  await admin.unsafe(customerWithMonitor(id))
  await store(admin)
  const database = await openDatabase({ address, logger, runtime })
  onTestFinished(() => database.close())
  return { admin, database }
}

const addIncident = (sql: SqlPool, cause: { text: string }, incidentId = newId()) => sql`
  insert into incidents (customer_id, id, monitor_id, code, kind, since_at, opened_at, resolved_at, cause,
    vantages)
  values (${id}, ${incidentId}, ${id}, 'K7QX', 'down', now(), now(), now(), ${sql.json(cause)}, '[]')`

test('a cause gets the facts of its sentence, unless it has facts', async () => {
  const noConnection = { code: 'no_connection', host: 'mx1' }
  const doubted = (prefix: string, doubt: string) => ({
    [`${prefix}: mail rejected: 550 no`]: { code: 'verbatim', doubt, reason: 'mail rejected: 550 no' },
  })
  const expected = {
    'tests skipped at the relay cap of 6 messages an hour': { code: 'relay_cap', relay_per_hour: 6 },
    'connection refused by mx1': { ...noConnection, reason_code: 'connection_refused' },
    'connection reset by mx1': { ...noConnection, reason_code: 'connection_reset' },
    'incoming: no connection to mx1': {
      ...noConnection,
      direction: 'incoming',
      reason_code: 'session_failed',
    },
    'both directions: no route to mx1': { ...noConnection, direction: 'both', reason_code: 'no_route' },
    'probe may be faulty: timed out connecting to mx1': {
      ...noConnection,
      doubt: 'may_be_faulty',
      reason_code: 'timed_out',
    },
    'no route to mx1 or mx2': { code: 'verbatim', reason: 'no route to mx1 or mx2' },
    ...doubted('probe not verified', 'not_verified'),
    ...doubted('our probe unproven', 'not_verified'),
    ...doubted('our probe fails widely', 'may_be_faulty'),
    ...doubted('probe may be greylisted', 'may_be_greylisted'),
    ...doubted('our probe perhaps greylisted', 'may_be_greylisted'),
    ...doubted('responder may not know probe', 'unknown_to_responder'),
  }
  const current = { place: 'our_side', text: 'no route to mx2', facts: { code: 'not_run' } }
  const { admin } = await upgradedWith(async (sql) => {
    for (const text of Object.keys(expected)) await addIncident(sql, { text })
    await addIncident(sql, current)
  })
  expect((await admin`select cause from incidents order by id`).map(({ cause }) => cause)).toEqual([
    ...Object.entries(expected).map(([text, facts]) => ({ place: null, text, facts })),
    current,
  ])
  const erased = await admin`select erased_json(cause, '{}') from incidents`
  expect(JSON.stringify(erased)).not.toMatch(/mx1|550/)
})

const since_ms = Date.UTC(2020, 10, 24, 3, 12)
const down = {
  type: 'down',
  monitor_name: 'Mail',
  code: 'K7QX',
  cause: 'mail accepted, not back in 10 min',
  since_ms,
  flapping: false,
  failing_regions: ['eu', 'us'],
  passing_regions: ['ap'],
}
const none = { count: 0, text: '' }
const summary = {
  ...{ type: 'summary', of: 'down', place: 'mx1.example', is_server: true, code: 'K7QX', since_ms },
  ...{ named: { count: 3, text: 'Mail (2), IMAP' }, still_down: none, up: none, closed: none },
}
const route = { mx: 'mx2', family: 'ipv4', since_ms, region: 'eu', outcome: 'refused', words: null }
const warning = {
  ...{ type: 'warning', finding_id: id, finding_kind: 'route_failing', monitor_id: id, monitor_name: 'Mail' },
  ...{ urgency: 'normal', since_ms },
  text:
    'mx2 over IPv4 has not accepted mail since 03:12 UTC 24 Nov, last tried from eu; mail still arrives by ' +
    'other routes',
}

const ending = 'Since 04:12 CET 24 Nov. Ack Code K7QX'
const seen = `Seen by 2 of 3 locations (eu, us; ap OK). ${ending}`
const several = 'DOWN 3 monitors at mx1.example: Mail (2), IMAP'

/** The version, the bare text or the facts that it stored, and the SMS that 0.8 makes of them. */
const queued: [string, string | object, string][] = [
  ['0.2', '(repeat) DOWN Mail: no connection. Code K7QX', 'DOWN Mail: no connection. Code K7QX'],
  ['0.2', 'BLIND OVER at 03:12 UTC 24 Nov', 'BLIND OVER at 03:12 UTC 24 Nov'],
  ['0.3', down, `DOWN Mail: mail accepted, not back in 10 min. ${seen}`],
  [
    '0.4',
    { ...summary, reason: 'connection refused by mx1.example' },
    `${several}. Cause: connection refused. ${ending}`,
  ],
  [
    '0.4',
    { ...summary, reason: 'mail bounced: 550 no' },
    `${several}. Cause: mail bounced: 550 no. ${ending}`,
  ],
  [
    '0.4',
    warning,
    'WARNING Mail: mx2 over IPv4 has not accepted mail since 04:12 CET 24 Nov, last tried from eu; mail ' +
      'still arrives by other routes',
  ],
  [
    '0.5',
    { type: 'probe_rejected', name: 'eu-1', rejected_by: 3 },
    'PROBE REJECTED eu-1: 3 domains reject its mail. Check blocklists, reverse DNS and SPF',
  ],
  ['0.6', { ...down, brief_cause: 'stuck in the queue' }, `DOWN Mail: stuck in the queue. ${seen}`],
  [
    '0.6',
    { ...down, cause: `mail rejected: 550 5.7.1 ${'Not today. '.repeat(20)}` },
    `DOWN Mail: mail rejected: 550 5.7.1${' Not today.'.repeat(6)}.. 2 of 3 locations. ${ending}`,
  ],
]

test('a queued SMS of each form keeps its words and its code', async () => {
  const numberOf = (index: number) => `+6140000000${index}`
  const { admin, database } = await upgradedWith(async (sql) => {
    await sql`update customers set time_zone = 'Europe/Berlin' where id = ${id}`
    await addIncident(sql, { text: down.cause }, id)
    await sql`
      insert into findings (customer_id, id, monitor_id, kind, key, urgency, facts, since, opened_at, flapping,
        notified)
      values (${id}, ${id}, ${id}, 'route_failing', '', 'normal', ${sql.json(route)}, now(), now(), false, true)`
    for (const [index, [, stored]] of queued.entries()) {
      const [text, facts] = typeof stored === 'string' ? [stored, null] : ['', sql.json(stored as never)]
      const about =
        stored === warning
          ? { kind: 'warning', finding_id: id, created_at: since_ms }
          : { kind: 'down', incident_id: id }
      const row = { id: newId(), customer_id: id, step: 0, round: 0, recipient: 'ann', due_at: since_ms }
      await sql`insert into pages ${sql({ ...row, ...about, address: numberOf(index), text, facts })}`
    }
  })
  const sent = new Map<string, string>()
  const send = async ({ to, text }: { to: string; text: string }) => {
    sent.set(to, text)
    return {}
  }
  const base = { database, runtime, logger, coordinatorId: newId(), operatorWaitMs: 0, publicUrl: null }
  const context = sendingThrough({ ...base, settings: testSettings() }, [
    { name: 'kannel', kind: 'played', send },
  ])
  while (await sendNextNotification(context));
  expect(queued.map(([version], index) => [version, sent.get(numberOf(index))])).toEqual(
    queued.map(([version, , text]) => [version, text]),
  )
  // PagerDuty knows the warning by this id.
  expect(await admin`select from pages where facts->>'warning_id' = id::text`).toHaveLength(1)
  const erased = await admin`select erased_json(facts, '{}') from pages`
  expect(JSON.stringify(erased)).not.toMatch(/Mail|mx[12]/)
})

async function addImportRow(sql: SqlPool, outcome: { created: string[] }): Promise<void> {
  await sql`insert into imports (id, service_level, ignored_columns, actor) values (${id}, 'old', '[]', '{}')`
  await sql`
    insert into import_rows (import_id, number, customer, subject, state, outcome)
    values (${id}, 1, 'Acme', 'acme.example', 'imported', ${sql.json(outcome)})`
}

test('an import row of 0.3 gets the type of each thing that it creates', async () => {
  const lists = {
    'customer Acme': 'customers',
    'contact Ann': 'contacts',
    'escalation policy Acme': 'escalation_policies',
    'monitor MX acme.example': 'monitors',
  }
  const { admin } = await upgradedWith((sql) => addImportRow(sql, { created: Object.keys(lists) }))
  const [row] = await admin`select outcome from import_rows`
  expect(row?.outcome.details).toMatchObject(
    Object.entries(lists).map(([label, list]) => ({ label, list, settings: '' })),
  )
})

test('fields that 0.6 and 0.7 lacked get their defaults', async () => {
  const outcome = { created: [], details: [{ label: 'a' }, { label: 'b', coverage: {} }] }
  const { admin } = await upgradedWith(async (sql) => {
    await addIncident(sql, { text: down.cause })
    await sql`update incidents set quorum = '{"votes": [{"region": "eu"}, {"failing_since_ms": 1}]}'`
    await sql`
      insert into monitor_states (customer_id, monitor_id, state, decision, decision_reason, decision_since,
        failing_locations)
      values (${id}, ${id}, '{}', 'partial', '', now(), '{"lasting": []}')`
    await addImportRow(sql, outcome)
  })
  expect(
    await admin`select quorum, failing_locations, outcome from incidents, monitor_states, import_rows`,
  ).toEqual([
    {
      quorum: { votes: [{ region: 'eu', failing_since_ms: null }, { failing_since_ms: 1 }] },
      failing_locations: { lasting: [], regions: [] },
      outcome: {
        created: [],
        details: [{ label: 'a' }, { label: 'b', coverage: { uses_sms: false, warnings: [] } }],
      },
    },
  ])
})
