/** A watched monitor whose probes can check its domain, and functions that report for them. */
import type { CheckName, CheckStatus } from '../../../common/deliverability/checks.ts'
import type { ProblemCode } from '../../../common/deliverability/problems.ts'
import type { CheckResult, DomainRecord, MessageSample } from '../../../common/wire/deliverability.ts'
import { takeDomainResults, takeSample } from '../../../coordinator/flow/domains/take-results.ts'
import { takeRequests } from '../../../coordinator/store/domains/schedule.ts'
import type { Json, TestApi } from '../coordinator/api.ts'
import { orderDomainChecks } from '../coordinator/queues.ts'
import { newId, WatchedMonitor } from './watched-monitor.ts'

export const result = (
  check: CheckName,
  status: CheckStatus,
  code?: ProblemCode,
  subject = '',
): CheckResult => ({
  check,
  subject,
  status,
  ...(code && { code }),
  detail: `The ${check} check is ${status}.`,
})

export const mx = (...values: string[]): DomainRecord => ({ kind: 'mx', name: 'customer.example', values })

export async function checkedDomain(api: TestApi, options: Parameters<typeof WatchedMonitor.create>[1] = {}) {
  const { regions = ['eu', 'us'] } = options
  const monitor = await WatchedMonitor.create(api, { ...options, regions })
  const { context } = monitor
  const probeIds = regions.map((region) => monitor.probe(region).id)
  await api.admin`
    update probes set last_seen_at = now() where id = any(${probeIds}::uuid[])`
  const get = async (path: string): Promise<Json> => (await api.operator('GET', `/v1/${path}`)).body
  const [{ id, name }] = (await get(`domains?monitor_id=${monitor.id}`)).data

  return {
    id: id as string,
    monitor,
    show: () => get(`domains/${id}`),
    findings: async (): Promise<Json[]> => (await get(`findings?monitor_id=${monitor.id}&state=open`)).data,

    async report(by: readonly string[], results: CheckResult[], records: DomainRecord[] = []) {
      for (const region of by)
        await takeDomainResults(context, monitor.probe(region).id, { domain_id: id, results, records })
      await monitor.reviewWarnings()
    },

    async sample(by: readonly string[], results: CheckResult[], changes: Partial<MessageSample> = {}) {
      for (const region of by)
        await takeSample(context, monitor.probe(region).id, {
          monitor_id: monitor.id,
          test_id: newId(),
          domain: name,
          received_at: Date.now(),
          results,
          source: 'connection',
          sender: { address: '192.0.2.25', shared: false },
          hops: [],
          reverse_name: `mx.${name}`,
          helo: `mx.${name}`,
          selectors: [{ domain: name, selector: 's1' }],
          envelope_from: `scout@${name}`,
          header_from: `scout@${name}`,
          ...changes,
        })
      await monitor.reviewWarnings()
    },

    /** Advances the domain's schedule, and returns the resulting check requests by region. */
    async askedAfter(seconds: number) {
      await api.admin`
        update domains set due_at = due_at - ${seconds} * interval '1 s',
          asked_at = asked_at - ${seconds} * interval '1 s'
        where id = ${id}`
      await orderDomainChecks(context)
      const taken = await Promise.all(probeIds.map((probeId) => takeRequests(monitor.sql, probeId)))
      return Object.fromEntries(
        regions.flatMap((region, index) =>
          (taken[index] ?? [])
            .filter(({ domain_id }) => domain_id === id)
            .map((request) => [region, request]),
        ),
      )
    },
  }
}
