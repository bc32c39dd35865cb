/** Upgrades with incidents and notifications that released versions left in progress. */

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { teamId } from '../../../coordinator/core/access/team.ts'
import { findTeamContactOf } from '../../../coordinator/store/access/people.ts'
import { openDatabase } from '../../../coordinator/store/db/database.ts'
import { migrationsFolder } from '../../../coordinator/store/db/migrate.ts'
import { findIncidents } from '../../../coordinator/store/incidents/incidents.ts'
import { sendingThrough, testSettings } from '../../support/coordinator/settings.ts'
import { clockedDatabase } from '../../support/database/clock.ts'
import { freshDatabase } from '../../support/database/database.ts'
import { customerWithMonitor, databaseOfRelease } from '../../support/database/released.ts'
import { sendNextNotification } from '../../support/notifications/sending.ts'
import { newId, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

test('incidents that were open in 0.3 continue from their steps, with nothing repeated or lost', async () => {
  const rows = readFileSync(join(import.meta.dirname, 'released-0.3.sql'), 'utf8')
  const [storedAt = ''] = /[\d-]+T[\d:.]+Z/.exec(rows) ?? []
  const own = await clockedDatabase(await databaseOfRelease(59), (admin) =>
    admin.unsafe(`update clock.time set at = '${storedAt}'; ${rows}`),
  )
  onTestFinished(own.drop)
  const sent: string[] = []
  let minute = 0
  const send = async ({ to, text }: { to: string; text: string }) => {
    sent.push(`${minute} ${to.slice(-3)} ${text.replace(/( since | \(|: mail accepted|\. Cause).*/, '')}`)
    return {}
  }
  const context = sendingThrough(
    {
      database: own.database,
      runtime,
      logger,
      coordinatorId: newId(),
      operatorWaitMs: 600_000,
      settings: testSettings({ operatorPhone: '+61400000000' }),
      publicUrl: null,
    },
    [{ name: 'kannel', kind: 'played', send }],
  )
  for (; minute <= 30; minute++) {
    await own.setClock(Date.parse(storedAt) + minute * 60_000)
    while (await sendNextNotification(context));
  }
  expect(sent).toEqual([
    // These two were queued.
    '0 001 UP back',
    '0 001 DOWN queued',
    // These were waiting for a summary, and the team had been alerted to the first.
    '2 156 DOWN 2 more monitors at 192.0.2.25: hostb, hostc; hosta still down',
    // Both had joined, but only `named` was in an alert.
    '2 001 DOWN System silent',
    '10 001 DOWN step',
    '15 157 DOWN 3 monitors at 192.0.2.25: hosta, hostb, hostc',
    '15 001 STILL DOWN reminded',
    // A later step, which has waited 5 minutes for a check that no probe answers.
    '15 001 WARNING warned',
    // After 20 minutes of maintenance and the grace period.
    '27 001 DOWN held',
  ])
  const ids = await own.admin<{ id: string }[]>`select id from incidents`
  const incidents = await findIncidents(
    own.admin,
    null,
    ids.map(({ id }) => id),
  )
  const of = (name: string) => incidents.find(({ monitor_name }) => monitor_name === name)
  expect(of('silent')?.joined_incident_id).toBe(of('imap')?.id)
  expect(of('teamacked')).toMatchObject({
    has_team: true,
    team_alerted_at: expect.any(Number),
    team_acknowledged_at: expect.any(Number),
  })
  expect(of('reminded')?.acknowledged_at).toEqual(expect.any(Number))
})

test('an SMS that 0.2 had queued or was sending, as a bare text, goes out with its link', async () => {
  const { address, admin, drop } = await databaseOfRelease(35)
  onTestFinished(drop)
  const id = newId()
  const claimed = newId()
  await admin.unsafe(`
    ${customerWithMonitor(id)}
    insert into incidents (customer_id, id, monitor_id, code, kind, since_at, opened_at, cause, vantages)
    values ('${id}', '${id}', '${id}', 'K7QX', 'down', now(), now(), '{}', '[]');
    insert into pages (customer_id, id, incident_id, kind, step, round, recipient, address, text, due_at, state,
      claimed_by, claimed_until)
    values ('${id}', '${id}', '${id}', 'down', 0, 0, 'ann', '+61400000001', 'DOWN Mail. Code K7QX',
        now() - interval '1 minute', 'pending', null, null),
      ('${id}', '${claimed}', '${id}', 'down', 0, 0, 'bob', '+61400000002', 'DOWN Mail. Code K7QX', now(),
        'sending', '${id}', now());
    insert into phone_links (token_hash, customer_id, page_id) values ('old', '${id}', '${claimed}')`)

  const database = await openDatabase({ address, logger, runtime })
  onTestFinished(() => database.close())
  const sent: string[] = []
  const send = async ({ to, text }: { to: string; text: string }) => ({
    said: String(sent.push(`${to} ${text}`)),
  })
  const context = sendingThrough(
    {
      database,
      runtime,
      logger,
      coordinatorId: newId(),
      settings: testSettings(),
      operatorWaitMs: 0,
      publicUrl: 'https://scout.example',
    },
    [{ name: 'kannel', kind: 'played', send }],
  )
  while (await sendNextNotification(context));
  expect(sent).toEqual([
    expect.stringMatching(/^\+61400000001 DOWN Mail. Code K7QX https:..scout.example.a./),
    expect.stringMatching(/^\+61400000002 \(repeat\) DOWN Mail. Code K7QX/),
  ])
  expect(await admin`select from phone_links`).toHaveLength(3)
})

test.each([
  ['whose tests pass again is resolved, and sends UP', 'all_clear_waits', ['down', 'resolved']],
  [
    'that has failed again since alerts, also once the flap has lasted',
    'fails_again',
    ['down', 'down', 'down'],
  ],
])('an acknowledged flapping incident of 0.4 %s', async (_, lastEvent, kinds) => {
  const own = await freshDatabase()
  onTestFinished(own.drop)
  const monitor = await WatchedMonitor.create(own)
  const id = await monitor.goDown()
  await own.admin`update pages set state = 'accepted', accepted_at = now()`
  await monitor.acknowledge(id, 'Alice')
  await monitor.passTime(600)
  const stored = {
    flapping: true,
    well_since_ms: lastEvent === 'fails_again' ? null : await own.database.nowMs(),
  }
  await own.admin`update incidents set flapping = true`
  await own.admin`
    update monitor_states set state = jsonb_set(state, '{incident}', state->'incident' || ${own.admin.json(stored)})`
  await own.admin`
    insert into incident_events (customer_id, incident_id, id, at, type, detail)
    values (${monitor.customerId}, ${id}, ${newId()}, now(), ${lastEvent}, '{}')`

  // These migrations change only rows, so they can run again.
  for (const name of readdirSync(migrationsFolder).filter((one) => /-(flapping|old-forms).sql/.test(one)))
    await own.admin.unsafe(readFileSync(join(migrationsFolder, name), 'utf8'))
  await monitor.evaluate()
  await monitor.passTime(900)
  await monitor.evaluate()
  expect((await monitor.pages()).map(({ kind }) => kind)).toEqual(kinds)
  expect(await monitor.incidents()).toMatchObject([
    lastEvent === 'fails_again'
      ? { resolved_at: null, acknowledged_at: null }
      : {
          resolved_at: expect.any(Number),
          last_fail_at: expect.any(Number),
          first_pass_at: stored.well_since_ms,
        },
  ])
  const [state] = await own.admin`select decision from monitor_states`
  expect(state?.decision).toBe(lastEvent === 'fails_again' ? 'down' : 'up')
})

test('holds and acknowledgements that 0.4 stored as text become facts', async () => {
  const { address, admin, drop } = await databaseOfRelease(70)
  onTestFinished(drop)
  const id = newId()
  const until = '2026-11-23T04:00:00.000Z'
  const holds = ['mass outage', JSON.stringify({ window_id: id, until }), '{}']
  await admin.unsafe(`
    ${customerWithMonitor(id)}
    insert into customers (id, name, service_level_id) values ('${teamId}', 'Team', '${id}');
    insert into contacts (customer_id, id, name) values ('${teamId}', '${id}', 'Ann Lee');
    insert into api_keys (id, scope, secret_hash, subject, name)
    values ('${id}', 'operator', '${'0'.repeat(64)}', 'https://id.example 1', 'Ann Lee (ann@example.org)')`)
  for (const [index, by] of ['Ann Lee (ann@example.org)', 'Ann Lee', `operator key ${id}`].entries())
    await admin`
      insert into escalations (customer_id, subject_id, owner_id, monitor_id, acknowledged_at, acknowledged_by,
        progress)
      values (${id}, ${newId()}, ${teamId}, ${id}, ${index}, ${by}, ${admin.json({ hold: holds[index] })})`

  await (await openDatabase({ address, logger, runtime })).close()
  expect(
    await admin`select progress, acknowledged_contact_id from escalations order by acknowledged_at`,
  ).toEqual([
    { progress: { logged_hold: { kind: 'mass_outage' } }, acknowledged_contact_id: id },
    { progress: { logged_hold: { kind: 'maintenance', window_id: id, until } }, acknowledged_contact_id: id },
    { progress: { logged_hold: { kind: 'maintenance' } }, acknowledged_contact_id: null },
  ])
  const byKey = await admin`select acknowledged_by from escalations where acknowledged_by_unnamed_key`
  expect(byKey).toEqual([{ acknowledged_by: `operator key ${id}` }])
  expect(await findTeamContactOf(admin, id)).toBe(id)
})
