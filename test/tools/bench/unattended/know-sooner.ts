/**
 * `know-sooner`: how early signs of trouble bring the alert, with three real probes and Quick's defaults. One
 * Postfix with 60 domains is stopped, and two with a reporter lose their filter just after a test.
 */
import { minuteMs } from '../../../../common/durations.ts'
import type { Api, Monitor, Result } from '../../../installations/system/lab/api.ts'
import { startHostingServer } from '../../../installations/system/lab/hosting-server.ts'
import type { Lab } from '../../../installations/system/lab/lab.ts'
import { addMailServer } from '../../../installations/system/lab/mail-server.ts'
import { faults } from '../../../installations/system/lab/server-faults.ts'
import { until } from '../../../installations/system/lab/until.ts'
import { ensureBuilt } from '../../../support/built.ts'
import { inLab } from '../in-lab.ts'
import { againstGoal, type Row } from '../report.ts'
import { sized } from '../size.ts'
import { awaitStatus, type Customer, type Installation, startInstallation } from './installation.ts'
import { installResponder } from './worst-day.ts'

const customerCount = sized(20, 2)
const domainsPerCustomer = 3
const timing = sized<object>(
  { preset: 'quick' },
  { period_s: 20, timeout_s: 10, slow_s: 8, retest_wait_s: 2 },
)
const patiently = { withinMs: 20 * minuteMs, everyMs: 1000 }

const roundTrip = (name: string) => ({
  name,
  kind: 'roundtrip',
  target: { address: `scout@${name}` },
  ...timing,
})
const timeOf = (sms: { at: string } | undefined): number => Date.parse(sms?.at ?? '')

export const benchKnowSooner = () =>
  inLab([['systemd', '/lib/systemd/systemd']], async (lab): Promise<Row[]> => {
    ensureBuilt()
    const installation = await startInstallation(lab)
    const scenes = [
      await stoppedServer(lab, installation),
      await deadFilter(lab, installation, 'filter'),
      await deadFilter(lab, installation, 'milter'),
    ]
    return (await Promise.all(scenes.map((measure) => measure()))).flat()
  })

async function stoppedServer(lab: Lab, { api, addCustomer }: Installation) {
  const server = await startHostingServer(lab, 'postfix')
  const domains = Array.from(
    { length: customerCount * domainsPerCustomer },
    (_, at) => `customer${at + 1}.test`,
  )
  await server.run(`add-domains 1 ${domains.length}`)
  await lab.dns.add(...domains.map((domain) => ({ domain, exchanger: 'mx.hosting.test', host: server.host })))
  await installResponder(api, server)
  const customers: Customer[] = []
  for (let first = 0; first < domains.length; first += domainsPerCustomer)
    customers.push(await addCustomer(domains.slice(first, first + domainsPerCustomer).map(roundTrip)))
  for (const { id } of customers.flatMap(({ monitors }) => monitors)) await awaitStatus(api, id, 'up')

  return async function measure(): Promise<Row[]> {
    await server.run('postfix stop')
    const stoppedMs = Date.now()
    await until('alerts about every domain', () => customers.every(complete), patiently)
    const firstsMs = customers.map(({ sms }) => timeOf(sms()[0]))
    const sinceFirstS = (timesMs: number[]) => (Math.max(...timesMs) - Math.min(...firstsMs)) / 1000
    for (const { sms } of customers)
      console.error(
        sms().map((one) => `${Math.round((timeOf(one) - stoppedMs) / 1000)} s: ${one.text.slice(0, 60)}`),
      )
    const messages = customers.reduce((sum, { sms }) => sum + sms().length, 0)
    const since = 'from the first alert until each customer has'
    return [
      againstGoal('know-sooner-each', sinceFirstS(firstsMs), 240, 's', `${since} an alert`),
      againstGoal(
        'know-sooner-all',
        sinceFirstS(customers.map(complete).map(timeOf)),
        240,
        's',
        `${since} read of all its domains`,
      ),
      againstGoal(
        'know-sooner-messages',
        messages,
        customerCount,
        'SMS',
        'until then, one for each customer',
      ),
    ]
  }
}

/** The message with which the customer has read of all its domains. Each counts those that are new. */
function complete({ sms }: Customer) {
  let told = 0
  return sms().find(({ text }) => {
    told += Number(/^DOWN (\d+) /.exec(text)?.[1] ?? 1)
    return told >= domainsPerCustomer
  })
}

async function deadFilter(lab: Lab, { api, addCustomer, responderConfig }: Installation, name: string) {
  const server = await (await addMailServer(lab, name, 'postfix'))()
  const { root_keys, return_domains } = responderConfig
  await server.install(
    `--program ${server.program} --address scout@${server.domain} --root-keys ${root_keys} ` +
      `--return-domains ${return_domains}`,
  )
  const customer = await addCustomer([roundTrip(server.domain)])
  const reporter = await api.post<{ install_flag: string }>('/v1/reporters', {
    customer_id: customer.id,
    name,
  })
  await server.install(reporter.install_flag)
  const id = customer.monitors[0]?.id ?? ''
  await awaitStatus(api, id, 'up')
  const send = `echo Subject: other | curl -s -T - --mail-from a@b.test --mail-rcpt anna@${server.domain} smtp://127.0.0.1`
  await server.run(`systemd-run sh -c 'while sleep 10; do ${send}; done'`)

  return async function measure(): Promise<Row[]> {
    await awaitScheduledTest(api, id)
    const { detection_bound_s } = await api.get<Monitor>(`/v1/monitors/${id}`)
    await faults.find((fault) => fault.name === name)?.plant(server)
    const beganMs = Date.now()
    const alert = await until(
      'the alert',
      () => customer.sms().find(({ text }) => text.startsWith('DOWN')),
      patiently,
    )
    console.error(`${name}, where ${detection_bound_s} s are stated: ${alert.text}`)
    return [againstGoal(`know-sooner-${name}`, (timeOf(alert) - beganMs) / 1000, 330, 's', 'until the alert')]
  }
}

async function awaitScheduledTest(api: Api, id: string): Promise<void> {
  const count = async () =>
    (await api.list<Result>(`/v1/monitors/${id}/results`)).filter(({ cause }) => cause === 'slot').length
  const before = await count()
  await until('a scheduled test', async () => (await count()) > before, patiently)
}
