import { isIP, SocketAddress } from 'node:net'
import { domainOf } from '../../../common/mail/headers.ts'
import { ProbeRecords, RecordsQuery } from '../../contract/fleet/probe-records.ts'
import { ById } from '../../contract/schemas.ts'
import { recordAddresses } from '../../core/fleet/probe-addresses.ts'
import { parentToOffer } from '../../core/fleet/probe-checks/inbox-domain.ts'
import {
  checkRecords,
  checkWithoutAddress,
  joinRecords,
  showDkimRecord,
} from '../../core/fleet/probe-records.ts'
import { lookUpRecords } from '../../flow/fleet/probe-records.ts'
import { fieldError, found } from '../../manage/errors.ts'
import { findProbe } from '../../store/fleet/probes.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { showProbe } from '../views.ts'

export function registerProbeRecords(app: ApiServer, context: ApiContext): void {
  app.get(
    '/probes/:id/dns',
    {
      config: { needs: 'operator' },
      schema: {
        tags: ['probes'],
        operationId: 'checkProbeRecords',
        summary: "Check a probe's DNS records",
        description: 'For a probe that sends and receives on port 25. The coordinator looks them up.',
        params: ById,
        querystring: RecordsQuery,
        response: { 200: ProbeRecords },
      },
    },
    async ({ params, query }) => {
      const row = found(await findProbe(context.database.system, params.id), 'probe')
      const probe = showProbe(row)
      if (query.domain === undefined && probe.state === 'pending')
        throw fieldError('domain', 'is required until the probe has enrolled')
      const own =
        probe.return_address === null || probe.abilities?.relay ? null : domainOf(probe.return_address)
      const domain = query.domain ?? own?.toLowerCase() ?? null
      if (domain === null) return { domain, records: [], dkim: null, offered_parent: null }
      const lookUp = (address?: string) => lookUpRecords(domain, address, context.setup.dnsServers ?? [])
      const addresses =
        query.address === undefined ? recordAddresses(probe.addresses) : [canonicalIp(query.address)]
      const isCurrent = query.address !== undefined || probe.state === 'connected'
      const checkAll = async () => {
        if (addresses.length === 0) return checkRecords(await lookUp())
        if (!isCurrent) return checkWithoutAddress(await lookUp(), addresses)
        return joinRecords((await Promise.all(addresses.map(lookUp))).map(checkRecords))
      }
      const dkim = domain === own ? row.health?.sending?.dkim : null
      return {
        domain,
        dkim: dkim ? showDkimRecord(dkim) : null,
        records: await checkAll(),
        offered_parent: parentToOffer(domain, context.setup.returnDomains),
      }
    },
  )
}

function canonicalIp(address: string): string {
  if (isIP(address) === 0) throw fieldError('address', 'must be an IP address, like 192.0.2.21')
  return new SocketAddress({ address, family: isIP(address) === 6 ? 'ipv6' : 'ipv4' }).address
}
