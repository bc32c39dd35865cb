/** Notifications that version 0.2 left in the outbox: they have a text and no facts. */
import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { sendNextPage } from '../../../coordinator/flow/alerts/send-sms.ts'
import { openDatabase } from '../../../coordinator/store/db/database.ts'
import { migrationsFolder } from '../../../coordinator/store/db/migrate.ts'
import { flowStore } from '../../../coordinator/store/flow-store.ts'
import { emptyDatabase } from '../../support/database.ts'
import { sendingThrough, testSettings } from '../../support/settings.ts'
import { newId } from '../../support/watched-monitor.ts'

const migrationsOfRelease = 35

test('an SMS that was queued or being sent before the upgrade goes out after it, with its link', async () => {
  const migrations = mkdtempSync(join(tmpdir(), 'mailscout-released-'))
  onTestFinished(() => rmSync(migrations, { recursive: true }))
  for (const name of readdirSync(migrationsFolder).sort().slice(0, migrationsOfRelease))
    cpSync(join(migrationsFolder, name), join(migrations, name))
  const { address, admin, drop } = await emptyDatabase()
  onTestFinished(drop)
  await (await openDatabase({ address, logger, runtime, migrations })).close()
  const [id, claimed] = [newId(), newId()]
  await admin.unsafe(`
    insert into service_levels (id, name, vantages, quorum, period_min_s, mode, channels, sms_per_day)
    values ('${id}', 'old', 3, 2, 60, 'seed', '{sms}', 100);
    insert into customers (id, name, service_level_id) values ('${id}', 'Acme', '${id}');
    insert into monitors (customer_id, id, name, kind, target, period_s, timeout_s, slow_s, retest_wait_s,
      hard_confirm_s, open_period_s, accept_echo, vantages, quorum, mode, epoch_at)
    values ('${id}', '${id}', 'Mail', 'roundtrip', '{"address":"scout@acme.example"}', 300, 600, 120, 30, 180,
      300, false, 3, 2, 'seed', now());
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
      ...{ store: flowStore(database.system), runtime, logger, coordinatorId: newId() },
      ...{ settings: testSettings(), operatorWaitMs: 0, publicUrl: 'https://scout.example' },
    },
    [{ name: 'kannel', kind: 'played', send }],
  )
  while (await sendNextPage(context));
  expect(sent).toEqual([
    expect.stringMatching(/^\+61400000001 DOWN Mail. Code K7QX https:..scout.example.a./),
    expect.stringMatching(/^\+61400000002 \(repeat\) DOWN Mail. Code K7QX/),
  ])
  expect(await admin`select from phone_links`).toHaveLength(3)
})
