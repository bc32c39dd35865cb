/** Asks probes to check the domains that are due (core/domains/schedule.ts). */
import { domainCheckLimits } from '../../../common/deliverability/limits.ts'
import { randomFraction } from '../../../common/runtime.ts'
import { planCheck } from '../../core/domains/schedule.ts'
import { recentSenders } from '../../core/domains/senders.ts'
import { announceAll } from '../../store/db/announce.ts'
import {
  type ClaimedDomain,
  claimDueDomains,
  deleteDomains,
  domainsToCheck,
  insertRequests,
  type StoredRequest,
  saveSchedules,
} from '../../store/domains/schedule.ts'
import type { Transaction } from '../context.ts'
import type { Queue } from '../queues/queue.ts'

/** Limit per poll (one second), so that an import or a restart does not flood the probes. */
const domainsAtOnce = 100

export const domainQueue = (): Queue<ClaimedDomain> => ({
  rows: domainsToCheck,
  title: 'Domain check',
  share: 100,
  claim: (sql, selection) => claimDueDomains(sql, selection, domainsAtOnce),
  keyOf: ({ id }) => id,
  handle: orderChecks,
  goesOn: () => false,
})

async function orderChecks({ sql, runtime }: Transaction, due: readonly ClaimedDomain[]): Promise<void> {
  await deleteDomains(
    sql,
    due.flatMap(({ id, is_used }) => (is_used ? [] : id)),
  )
  const plans = due
    .filter(({ is_used }) => is_used)
    .map((domain) => {
      const probe_ids = domain.probes.flatMap(({ probe_id, is_connected }) => (is_connected ? probe_id : []))
      return { domain, ...planCheck({ ...domain, probe_ids }, domain.now_ms, randomFraction(runtime)) }
    })
  await saveSchedules(
    sql,
    plans.map(({ domain, asked, ...next }) => ({
      ...next,
      id: domain.id,
      last_probe_id: asked.at(-1) ?? null,
    })),
  )
  const requests = plans.flatMap(({ domain, asked }) =>
    asked.map((probe_id) => ({ probe_id, request: requestFor(domain) })),
  )
  await insertRequests(sql, requests)
  const probeIds = [...new Set(requests.map(({ probe_id }) => probe_id))]
  await announceAll(
    sql,
    'probe',
    probeIds.map((probe_id) => ({ probe_id, domains: true as const })),
  )
}

function requestFor({ id, customer_id, name, messages, probe_addresses }: ClaimedDomain): StoredRequest {
  const selectors = new Map(
    messages.flatMap((message) => message.selectors).map((one) => [`${one.selector} ${one.domain}`, one]),
  )
  const senders = recentSenders(messages.flatMap((message) => message.senders))
  return {
    domain_id: id,
    customer_id,
    domain: name,
    selectors: [...selectors.values()].slice(0, domainCheckLimits.selectors),
    addresses:
      probe_addresses?.map((address) => ({ address, shared: false })) ??
      senders.map(({ address, shared }) => ({ address, shared })),
  }
}
