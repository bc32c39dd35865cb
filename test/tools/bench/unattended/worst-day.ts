/**
 * `worst-day-*`: three real probes test 2,000 domains of 80 customers on one Postfix, with Quick's defaults.
 * The server fails until every monitor is down, and is then repaired.
 */
import { setTimeout as pause } from 'node:timers/promises'
import { minuteMs } from '../../../../common/durations.ts'
import { ownCustomerId } from '../../../../coordinator/core/operations/built-in.ts'
import type { Api, Incident, Monitor } from '../../../installations/system/lab/api.ts'
import { startHostingServer } from '../../../installations/system/lab/hosting-server.ts'
import type { Lab } from '../../../installations/system/lab/lab.ts'
import { until } from '../../../installations/system/lab/until.ts'
import { ensureBuilt } from '../../../support/built.ts'
import { inLab } from '../in-lab.ts'
import { againstGoal, type Row } from '../report.ts'
import { sized } from '../size.ts'
import { type Customer, type Installation, keywordsOf, startInstallation } from './installation.ts'

const customerCount = sized(80, 2)
const domainsPerCustomer = sized(25, 2)
const domainCount = customerCount * domainsPerCustomer
const quick = { preset: 'quick' }
const timing = sized<object>(quick, { period_s: 20, timeout_s: 10, slow_s: 8, retest_wait_s: 2 })
/** After the last recovery, for tests that were caught in the backlog to show their effect. */
const afterwardsMs = sized(4 * minuteMs, 0)
const waitMsMax = 30 * minuteMs

type Server = Awaited<ReturnType<typeof startHostingServer>>
/** Breaks the server, and returns its repair. */
type Failure = (lab: Lab, server: Server) => Promise<() => unknown>

const failures: Record<string, Failure> = {
  silent: async (lab, { host }) => lab.network.faults.dropPort(host, 25),
  async refusing(_, { run }) {
    await run('postfix stop')
    return () => run('postfix start')
  },
  async holding(_, { run }) {
    const restrict = (rule: string) => `postconf 'smtpd_data_restrictions=${rule}' && postfix reload`
    await run(restrict('check_client_access static:HOLD'))
    return async () => {
      console.error(
        'worst-day: messages held:',
        (await run('find /var/spool/postfix/hold -type f | wc -l')).trim(),
      )
      await run(`${restrict('')} && postsuper -H ALL && postqueue -f`)
    }
  },
}

export const worstDayBenches = Object.fromEntries(
  Object.entries(failures).map(([name, fail]) => [
    `worst-day-${name}`,
    () => inLab([['systemd', '/lib/systemd/systemd']], (lab) => measure(lab, `worst-day-${name}`, fail)),
  ]),
)

async function measure(lab: Lab, row: string, fail: Failure): Promise<Row[]> {
  ensureBuilt()
  const server = await startHostingServer(lab, 'postfix')
  const domains = Array.from({ length: domainCount }, (_, at) => `customer${at + 1}.test`)
  await server.run(`add-domains 1 ${domainCount}`)
  await lab.dns.add(...domains.map((domain) => ({ domain, exchanger: 'mx.hosting.test', host: server.host })))
  const installation = await startInstallation(lab)
  const { api } = installation
  await installResponder(api, server)

  const startedMs = Date.now()
  const customers = await addCustomers(installation, domains)
  await awaitAll(api, ['up', 'slow'])
  const onboardingS = (Date.now() - startedMs) / 1000
  const monitors = await api.all<Monitor>('/v1/monitors')
  const statedS = Math.min(...monitors.map(({ detection_bound_s }) => detection_bound_s))

  const failedMs = Date.now()
  const repair = await fail(lab, server)
  await awaitAll(api, ['down'])
  await until('the alerts', () => customers.every(({ sms }) => sms().length > 0), { withinMs: waitMsMax })
  const repairedMs = Date.now()
  await repair()
  await awaitAll(api, ['up', 'slow'])
  await pause(afterwardsMs)

  const incidents = await api.all<Incident>('/v1/incidents')
  const lastS = (times: (string | null | undefined)[], sinceMs: number) =>
    (Math.max(...times.map((time) => (time ? Date.parse(time) : Number.POSITIVE_INFINITY))) - sinceMs) / 1000
  const alertedS = lastS(
    customers.map(({ sms }) => sms()[0]?.at),
    failedMs,
  )
  const confirmedS = lastS(
    incidents.map(({ opened_at }) => opened_at),
    failedMs,
  )
  const resolvedS = lastS(
    incidents.map(({ resolved_at }) => resolved_at),
    repairedMs,
  )
  const wrong =
    incidents.length - domainCount + customers.filter((one) => !hasOneOutage(one, failedMs)).length
  console.error(`${row}:`, {
    onboardingS,
    messages: keywordsOf(customers[0]?.sms() ?? []).join(', '),
    toOperator: installation.toOperator(),
  })
  return [
    againstGoal(`${row}-alerts`, alertedS, statedS, 's', "until the last customer's first alert, as stated"),
    againstGoal(`${row}-confirmed`, confirmedS, statedS, 's', 'until the last monitor is down, as stated'),
    againstGoal(`${row}-recovery`, resolvedS, 600, 's', 'from the repair until the last is resolved'),
    { ...againstGoal(`${row}-wrong`, wrong, 0, 'alerts', 'or incidents too many'), ratio: wrong },
  ]
}

/** For every domain, with the command that the dashboard shows. */
export async function installResponder(api: Api, server: Server): Promise<void> {
  const monitor = { name: 'first', kind: 'roundtrip', target: { address: 'scout@customer1.test' } }
  const { id } = await api.post<Monitor>('/v1/monitors', { ...monitor, customer_id: ownCustomerId })
  const guide = `/v1/monitors/${id}/responder?system=postfix&every_domain=true`
  const { install } = await api.get<{ install: string }>(guide)
  await api.delete(`/v1/monitors/${id}`)
  await server.run(`cd /root\n${install.trim()} --wait 0`)
}

/** As fast as the API takes them, as from a billing system. */
async function addCustomers({ addCustomer }: Installation, domains: readonly string[]): Promise<Customer[]> {
  const customers: Customer[] = []
  for (let first = 0; first < domains.length; first += domainsPerCustomer) {
    const monitors = domains
      .slice(first, first + domainsPerCustomer)
      .map((name) => ({ name, kind: 'roundtrip', target: { address: `scout@${name}` }, ...timing }))
    customers.push(await addCustomer(monitors))
  }
  return customers
}

async function awaitAll(api: Api, statuses: readonly string[]): Promise<void> {
  const startedMs = Date.now()
  let printedMs = startedMs
  const areAll = async () => {
    const { decisions: counts } = await api.get<{ decisions: Record<string, number> }>('/v1/monitors/counts')
    if (Date.now() >= printedMs + minuteMs) {
      printedMs = Date.now()
      console.error(`  ${Math.round((printedMs - startedMs) / 1000)} s: ${JSON.stringify(counts)}`)
    }
    return statuses.reduce((sum, status) => sum + (counts[status] ?? 0), 0) === domainCount
  }
  await until(`all monitors to be ${statuses.join(' or ')}`, areAll, { withinMs: waitMsMax, everyMs: 2000 })
}

/** Nothing before the failure, then only DOWN, and never again once anything else was said, and UP last. */
function hasOneOutage({ sms }: Customer, failedMs: number): boolean {
  const messages = sms()
  const keywords = keywordsOf(messages)
  const isInTime = messages.every(({ at }) => Date.parse(at) > failedMs)
  const downCount = keywords.findIndex((keyword) => keyword !== 'DOWN')
  return isInTime && downCount > 0 && !keywords.includes('DOWN', downCount) && keywords.at(-1) === 'UP'
}
