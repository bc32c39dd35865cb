/** `mailscout cancel-dead-host-alert`: for an installation that is stopped for good, or for long. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { MailscoutError } from '../../common/errors.ts'
import type { CoordinatorOptions } from '../app.ts'
import { cancel } from '../channels/ntfy/scheduled.ts'
import { shortTime } from '../core/notifications/short-time.ts'
import { type DeadHostProblem, mayBeHeld } from '../core/operations/dead-host.ts'
import { secretKeysFrom } from '../settings/keys/secret-keys.ts'
import { databaseNowMs } from '../store/db/clock.ts'
import type { Sql } from '../store/db/connection.ts'
import { asAdministrator } from '../store/db/database.ts'
import { type DeadHostRow, listIfMigrated, saveDeadHostAlert } from '../store/operations/dead-host.ts'
import { atInstalledDatabase } from './backup.ts'

type Options = Pick<CoordinatorOptions, 'config' | 'runtime' | 'logger' | 'write'>

const waitMs = 5000

const reasons: Partial<Record<DeadHostProblem, string>> = {
  unreachable: 'cannot be reached',
  allowance: 'accepts no more messages today',
}

/** Applies no migrations. Throws GATEWAY_UNAVAILABLE if an alert may still be scheduled. */
export async function cancelDeadHostAlert(options: Options): Promise<void> {
  const { config, write } = options
  let count = 0
  if (existsSync(join(config.dataDir, 'keys/coordinator.pem')))
    await atInstalledDatabase(options, async (address) => {
      count = await asAdministrator({ ...options, address, waitMs }, (sql) => cancelAll(options, sql))
    })
  write(
    count === 0
      ? 'No dead-host alert is scheduled.\n'
      : 'Cancelled the dead-host alert. Mailscout schedules it again whenever it runs.\n',
  )
}

async function cancelAll(options: Options, sql: Sql): Promise<number> {
  const nowMs = await databaseNowMs(sql)
  const held = (await listIfMigrated(sql)).filter((row) => mayBeHeld(row, nowMs))
  const failures = (await Promise.all(held.map((row) => cancelOne(options, sql, row, nowMs)))).flat()
  if (failures.length > 0) throw new MailscoutError('GATEWAY_UNAVAILABLE', failures.join(' '))
  return held.length
}

/** Returns what has failed. */
async function cancelOne(options: Options, sql: Sql, row: DeadHostRow, nowMs: number): Promise<string[]> {
  const { config, runtime } = options
  const to = JSON.parse(secretKeysFrom(config, runtime)().decrypt(row))
  const { problem } = await cancel(to, row.id, { runtime, network: config.network })
  if (problem !== null)
    return [
      `The dead-host alert was not cancelled: ${new URL(row.address).origin} ` +
        `${reasons[problem] ?? 'has refused'}. Try again, or expect it at about ` +
        `${shortTime(row.due_at ?? row.held_until ?? nowMs)}.`,
    ]
  // The row stays, because a coordinator that still runs may be postponing this very ID.
  await saveDeadHostAlert(sql, { ...row, due_at: null, held_until: null, next_at: nowMs })
  return []
}
