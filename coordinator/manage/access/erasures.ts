import { MailscoutError } from '../../../common/errors.ts'
import { type DeletionRow, findDeletion, isLiving, requestErasure } from '../../store/access/erasures.ts'
import { type Actor, audit, type ById, type Tx } from '../actor.ts'
import { found } from '../errors.ts'

/** Only asks for it: flow/access/erasures.ts does the work. Asking again changes nothing. */
export async function eraseHistory(tx: Tx, actor: Actor, { id }: ById): Promise<DeletionRow> {
  if (await isLiving(tx.sql, id))
    throw new MailscoutError('CONFLICT', 'Only a deleted customer or contact can be erased: delete it first')
  const deletion = found(await findDeletion(tx.sql, id), 'deleted customer or contact')
  if (deletion.state !== 'kept') return deletion
  if (await requestErasure(tx.sql, deletion))
    await audit(tx, actor, `${deletion.kind}.erase`, { id, customer_id: deletion.customer_id })
  return { ...deletion, state: 'waiting' }
}
