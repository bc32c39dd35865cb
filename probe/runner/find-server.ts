import { domainOf } from '../../common/mail/headers.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { MailResolver } from '../../common/smtp/mx.ts'
import { hostsOf } from '../checks/smtp/hosts.ts'
import { type MailOrder, targetOf } from './test-order.ts'

/**
 * The addresses of the preferred hosts for a test's message. Names would not do, because hosting servers
 * often have one for each domain. It never rejects: if DNS fails, the name stands for the server.
 */
export type FindServer = (order: MailOrder) => Promise<string[]>

export const createFindServer =
  (parts: { resolver: MailResolver; runtime: Pick<Runtime, 'randomBytes'> }): FindServer =>
  async (order) => {
    const target = targetOf(order)
    const hosts = await hostsOf(target, parts).catch(() => [])
    const preferred = hosts.filter(({ priority }) => priority === hosts[0]?.priority)
    const addresses = preferred.flatMap((host) => host.addresses.map(({ address }) => address))
    return addresses.length > 0 ? addresses : [target.host ?? domainOf(target.address)]
  }
