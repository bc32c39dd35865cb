import { isoTime } from '../../../common/durations.ts'
import { lockRestore, markDismissed } from '../../store/operations/restores.ts'
import { type Actor, audit, type ById, type Tx } from '../actor.ts'
import { found } from '../errors.ts'

export async function dismissRestore(tx: Tx, actor: Actor, { id }: ById): Promise<void> {
  const { backup_at, dismissed_at } = found(await lockRestore(tx.sql, id), 'restore')
  if (dismissed_at !== null) return
  await markDismissed(tx.sql, id)
  await audit(tx, actor, 'restore.dismiss', { id }, { name: `of the backup from ${isoTime(backup_at)}` })
}
