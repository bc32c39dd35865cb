/** An API with a name server of its own, and the background work for DMARC and TLS reports run by hand. */
import type { TaskContext } from '../../../coordinator/flow/heavy-work.ts'
import type { InstallationSettings } from '../../../coordinator/settings/installation-settings.ts'
import { reportZone } from '../samples/aggregate-reports.ts'
import { dnsServer } from '../servers/dns-server.ts'
import { type Ask, type Json, startTestApi, testSetup } from './api.ts'
import { withHeavyWork } from './heavy-work.ts'
import { readMailboxNext, reviewReportsNext, reviewWarningsNext } from './queues.ts'

export type ReportsApi = Awaited<ReturnType<typeof startReportsApi>>

export const upload = (ask: Ask, file: Buffer | string, query = '', type = 'application/octet-stream') =>
  ask('POST', `/v1/aggregate-reports${query}`, Buffer.from(file), { 'content-type': type })

export async function startReportsApi() {
  const dns = await dnsServer(reportZone())
  const api = await startTestApi({ setup: testSetup({ dnsServers: [dns.address] }) })
  const given = api.context as TaskContext & { settings: InstallationSettings }
  const work = { ...withHeavyWork(given), signal: new AbortController().signal }
  const domains = async (ask = api.operator, query = ''): Promise<Json[]> =>
    (await ask('GET', `/v1/report-domains${query}`)).body.data
  return {
    ...api,
    dns,
    work,
    domains,
    async summary(name = 'acme.example', query = '', ask = api.operator): Promise<Json> {
      const domain = (await domains(ask)).find((one) => one.name === name)
      return (await ask('GET', `/v1/report-domains/${domain?.id}/summary${query}`)).body
    },
    async review(): Promise<void> {
      await api.admin`update report_domains set review_at = now() where review_at < now() + interval '1 min'`
      while (await reviewReportsNext(work));
      await reviewWarningsNext(work)
    },
    async readMailbox(context = work): Promise<Json> {
      await api.operator('POST', '/v1/settings/report-mailbox/read')
      await readMailboxNext(context)
      return (await api.operator('GET', '/v1/settings/report-mailbox')).body.reading
    },
    async [Symbol.asyncDispose](): Promise<void> {
      dns.close()
      await api.stop()
    },
  }
}
