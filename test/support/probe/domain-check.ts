/**
 * Runs the domain checks for acme.test against a test resolver, and validates the report against its schema.
 */
import { noProxies } from '../../../common/http/proxies.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import { type DomainCheckRequest, DomainCheckResults } from '../../../common/wire/deliverability.ts'
import { checker } from '../../../common/wire/schema.ts'
import { checkDomain, type DomainCheckOptions } from '../../../probe/deliverability/domain/check-domain.ts'
import { createNetwork } from '../../../probe/deliverability/domain/network.ts'
import type { Table, TestResolver } from '../servers/resolver.ts'

const id = '00000000-0000-7000-8000-000000000000'
const validReport = checker(DomainCheckResults, 'CONFIG_INVALID')

/** A healthy domain with no records that would make the checks open connections. */
export const soundDomain = (): Table => ({
  'acme.test': { MX: ['10 mx.acme.test'], TXT: ['v=spf1 mx -all', 'site-verification=1'] },
  'mx.acme.test': { A: ['127.0.0.1'] },
  '_dmarc.acme.test': { TXT: ['v=DMARC1; p=reject'] },
})

export type CheckSetting = Partial<DomainCheckRequest & DomainCheckOptions> & {
  /** The ports that replace 25 and 443, and the CA of the MX host. */
  servers?: { smtp: number; https: number; ca: string }
}

export async function checkAcme(resolver: TestResolver, setting: CheckSetting = {}) {
  const { servers, ...given } = setting
  const all = {
    domain_id: id,
    customer_id: id,
    domain: 'acme.test',
    selectors: [],
    addresses: [],
    blocklists: [],
    runtime: systemRuntime,
    dnsServers: [resolver.address],
    policy: createAddressPolicy(servers ? ['127.0.0.1'] : []),
    proxies: noProxies,
    heloName: 'probe.test',
    port25Blocked: false,
    signal: new AbortController().signal,
    ...given,
  }
  const report = await checkDomain(all, all, (options) => {
    const network = createNetwork(options, servers && { port: servers.smtp, ca: servers.ca })
    const moved = (url: URL) => Object.assign(new URL(url), { port: servers?.https ?? '' })
    return { ...network, fetchPolicy: (url) => network.fetchPolicy(moved(url)) }
  })
  const { results, records } = validReport(report)
  return {
    results,
    records,
    /** `STATUS CODE: DETAIL` of the first result of a check. */
    said(check: string): string {
      const { status, code, detail } = results.find((result) => result.check === check) ?? {}
      return `${status}${code ? ` ${code}` : ''}: ${detail}`
    },
    /** The checks that have this status. */
    having: (status: string) =>
      results.filter((result) => result.status === status).map(({ check }) => check),
  }
}
