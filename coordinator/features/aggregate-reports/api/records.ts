/** The records that a domain must publish to get reports, checked against live DNS. */

import { createDnsClient } from '../../../../common/dns/client.ts'
import { addressWithTag } from '../../../../common/mail/plus-address.ts'
import { type ApiContext, type ApiServer, read } from '../../../api/context.ts'
import { ById } from '../../../contract/schemas.ts'
import { found } from '../../../manage/errors.ts'
import { findDomain } from '../../../store/domains/domains.ts'
import { ReportRecords } from '../contract/domains.ts'
import { ownersOf } from '../core/owners.ts'
import { recordsFor } from '../core/records.ts'
import { readDirectory, reportTagOf } from '../store/domains.ts'

const lookupsMsMax = 10_000
const lookupsMax = 20

export function registerReportRecords(app: ApiServer, context: ApiContext): void {
  const schema = {
    tags: ['domains'],
    operationId: 'getDomainReportRecords',
    summary: 'Check the records that ask for DMARC and TLS reports',
    description: 'Looks them up now, and says what to publish. Existing `rua` addresses are kept.',
    params: ById,
    response: { 200: ReportRecords },
  }
  app.get(
    '/domains/:id/report-records',
    { config: { needs: 'read' }, schema },
    async ({ identity, params }) => {
      const whose = identity.customer_id
      const domain = found(await read(context, whose, (sql) => findDomain(sql, whose, params.id)), 'domain')
      return await checkRecords(context, domain)
    },
  )
}

async function checkRecords(
  { database, settings, runtime, setup }: ApiContext,
  { name, customer_id }: { name: string; customer_id: string },
): Promise<ReportRecords> {
  const plain = settings.reportMailbox?.address
  if (plain === undefined) return { address: null, customer_address: null, records: [] }
  const { system: sql } = database
  const [tag, directory] = await Promise.all([reportTagOf(sql, customer_id), readDirectory(sql, [], [name])])
  // Where the plain address reaches this customer, the mail server need not know plus addresses.
  const isPlainEnough = ownersOf(name, [], directory)[0]?.customer_id === customer_id
  const customer_address = addressWithTag(plain, tag)
  const address = isPlainEnough ? plain : customer_address
  const signal = AbortSignal.timeout(lookupsMsMax)
  const dns = createDnsClient({ runtime, servers: setup.dnsServers ?? [], signal, lookupsMax })
  const records = await recordsFor(name, [address, customer_address], async (host) => {
    const answer = await dns.ask(host, 'TXT')
    return answer.status === 'failed' ? null : answer.records
  })
  return { address, customer_address, records }
}
