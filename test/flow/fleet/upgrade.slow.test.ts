/** Probes up to 0.4 said only in a sentence what later ones say in a code. */
import { expect, onTestFinished, test } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime, uuidv7 } from '../../../common/runtime.ts'
import { openDatabase } from '../../../coordinator/store/db/database.ts'
import { databaseOfRelease } from '../../support/database/released.ts'

const capped = 'This customer has used its 60 relayed messages an hour. Use longer intervals'

const failures: [outcome: string, stored: object, added: object][] = [
  ...[
    ['The connection failed: connect ECONNREFUSED 192.0.2.1:25.', 'connection_refused'],
    ['The connection failed: read ECONNRESET.', 'connection_reset'],
    ['The connection failed: connect EHOSTUNREACH 192.0.2.1:25.', 'no_route'],
    ['192.0.2.1 port 25 did not answer within 30 s. Also tried: mx2 ECONNREFUSED', 'timed_out'],
    ['The server was not done within 9.5 s.', 'timed_out'],
    ['The first delivery attempt was still in progress when the test timed out.', 'timed_out'],
    ['The timeout is too short: the server began its greeting', 'greeting_unfinished'],
    ['The connection failed: connect EMFILE.', 'session_failed'],
  ].map(([reason, reason_code]): [string, object, object] => ['unreachable', { reason }, { reason_code }]),
  ['unreachable', { reason: 'ECONNREFUSED within 3 s', reason_code: 'session_failed' }, {}],
  ['not_run', { reason: 'The address is forbidden.' }, {}],
  [
    'not_run',
    { reason: `${capped}, or raise MAILSCOUT_RELAY_PER_HOUR on the probe.` },
    { reason: `${capped}.`, reason_code: 'relay_cap', relay_per_hour: 60 },
  ],
]

const inboxes: [health: object | null, source: object | null][] = [
  [{ inbox_detail: 'reading INBOX at imap.example (polling)' }, { kind: 'mailbox', host: 'imap.example' }],
  [{ inbox_detail: 'listening on :: port 25' }, { kind: 'listener' }],
  [{ inbox_detail: 'login failed' }, null],
  [{ inbox_detail: 'reading INBOX at imap.example failed', inbox_source: null }, null],
  [null, null],
]

test('results and health reports get their codes', async () => {
  const old = await databaseOfRelease(70)
  const { admin, address } = old
  for (const [n, [outcome, detail]] of failures.entries())
    await admin`
      insert into full_results (customer_id, id, monitor_id, probe_id, region, cause, attempt, started_at,
        finished_at, outcome, stages, detail)
      values (gen_random_uuid(), ${uuidv7(runtime)}, gen_random_uuid(), gen_random_uuid(), 'eu', 'slot', ${n},
        now(), now(), ${outcome}, '[]', ${JSON.stringify(detail)}::text::jsonb)`
  for (const [n, [health]] of inboxes.entries())
    await admin`
      insert into probes (id, name, region, health)
      values (gen_random_uuid(), ${`probe-${n}`}, 'eu', ${health && JSON.stringify(health)}::text::jsonb)`

  const database = await openDatabase({ address, logger, runtime })
  onTestFinished(async () => {
    await database.close()
    await old.drop()
  })
  const results = await database.system`select detail from full_results order by attempt`
  expect(results.map(({ detail }) => detail)).toEqual(
    failures.map(([, was, added]) => ({ ...was, ...added })),
  )
  const probes = await database.system`select health from probes order by name`
  expect(probes.map(({ health }) => health)).toEqual(
    inboxes.map(([health, inbox_source]) => health && { ...health, inbox_source }),
  )
})
