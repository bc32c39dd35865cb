import { type DomainDetail, findDomain } from '../../store/domains/domains.ts'
import { expediteLookUps } from '../../store/domains/registrations.ts'
import { expediteCheck } from '../../store/domains/schedule.ts'
import { type Actor, audit, type ById, type Tx } from '../actor.ts'
import { found } from '../errors.ts'

export async function checkDomainSoon(tx: Tx, actor: Actor, { id }: ById): Promise<DomainDetail> {
  const read = async () => found(await findDomain(tx.sql, actor.customer_id, id), 'domain')
  const domain = await read()
  await expediteCheck(tx.sql, id)
  await expediteLookUps(tx.sql, id)
  await audit(tx, actor, 'domain.check', domain, { name: domain.name })
  return await read()
}
