/** Somebody who ends a trial in a terminal does not expect an alarm an hour later. */
import { formatDuration, minuteMs } from '../../../common/durations.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import { listDeadHostAlerts } from '../../store/operations/dead-host.ts'

/** Empty unless a dead-host alert is scheduled. */
export async function stopNotice(sql: Sql): Promise<string> {
  const nowMs = await databaseNowMs(sql)
  const [dueMs] = (await listDeadHostAlerts(sql)).flatMap(({ due_at }) =>
    due_at && due_at > nowMs ? due_at : [],
  )
  if (dueMs === undefined) return ''
  const left = formatDuration(Math.ceil((dueMs - nowMs) / minuteMs) * minuteMs)
  return `
  ntfy reports this stop in ${left}, unless Mailscout runs again by then.
  To prevent that, run "mailscout cancel-dead-host-alert". In a checkout, the command is bin/mailscout.

`
}
