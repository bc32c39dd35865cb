/**
 * Servers that listen but lose or keep mail, at Quick's default times. Each has one fault and three monitors:
 * of a customer with a reporter, of one without, and through a relay. It runs only when named.
 *
 * So many outages at once start the mass-outage hold, which delays most alerts by three minutes.
 * STUCK_MAIL_FAULTS=filter,dns chooses faults.
 */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { minuteMs } from '../../../../common/durations.ts'
import type { Api, Monitor } from '../lab/api.ts'
import { useLab } from '../lab/current.ts'
import { startEmptyServe } from '../lab/empty-serve.ts'
import { addMailServer, type MailServer, mailboxPassword } from '../lab/mail-server.ts'
import { fetchResponderConfig } from '../lab/mailscout.ts'
import { startReceiver } from '../lab/receiver.ts'
import { startRelayedInstallation } from '../lab/relayed-installation.ts'
import { type Fault, faults } from '../lab/server-faults.ts'
import { until } from '../lab/until.ts'

const lab = useLab()
const chosen = faults.filter(({ name }) => process.env.STUCK_MAIL_FAULTS?.split(',').includes(name) ?? true)
/** Quick's three minutes, and three for the mass-outage hold that so many faults start. */
const alertMsMax = 8 * minuteMs
const ways = ['reported', 'direct', 'relayed'] as const
type Way = (typeof ways)[number]
const mailboxes = { reported: 'anna', direct: 'bert', relayed: 'cleo' }

type Diagnosis = { direction: string | null; step: string | null; suspects: string[]; passed: string[] }
type Alert = { type: string; data: { text: string; incident: { cause: string; diagnosis: Diagnosis } } }
type Customer = { api: Api; customer_id: string }

async function addCustomer(api: Api, name: string): Promise<Customer> {
  const level = { name, vantages: 1, quorum: 1, period_min_s: 60, mode: 'seed' }
  await api.post('/v1/service-levels', { ...level, channels: ['sms'], sms_per_day: 0 })
  const { id } = await api.post<{ id: string }>('/v1/customers', { name, service_level: name })
  return { api, customer_id: id }
}

let lastChange: Promise<unknown> = Promise.resolve()
/** One at a time: sixty at once, beside their first tests, would outlast the client's timeout. */
function make<T = { id: string }>({ api, customer_id }: Customer, what: string, body: object): Promise<T> {
  const made = lastChange.then(() => api.post<T>(`/v1/${what}`, { customer_id, ...body }))
  lastChange = made.catch(() => undefined)
  return made
}

const addressOf = ({ by }: Fault, { domain }: MailServer, way: Way) =>
  `${by === 'mailbox' ? mailboxes[way] : `scout-${way}`}@${domain}`

async function startInstallations() {
  const own = { domain: 'stuck.probe.test', host: lab.network.addHost({ name: 'watcher' }) }
  await lab.dns.add({ ...own, exchanger: own.domain })
  const relayed = await startRelayedInstallation(lab, 2000)
  const direct = await startEmptyServe(lab, own.host, {
    PUBLIC_URL: `http://${own.host.address}:8080`,
    MAILSCOUT_RETURN_ADDRESS: `rt@${own.domain}`,
    MAILSCOUT_INBOX: 'smtp://0.0.0.0:25',
  })
  const customers = {
    reported: await addCustomer(direct.api, 'reported'),
    direct: await addCustomer(direct.api, 'direct'),
    relayed: await addCustomer(relayed.api, 'relayed'),
  }
  const configs = await Promise.all(
    [customers.direct, customers.relayed].map(({ api, customer_id }) =>
      until('the probe to enroll', () => fetchResponderConfig(api, customer_id), {
        withinMs: minuteMs,
        everyMs: 2000,
      }),
    ),
  )
  return {
    customers,
    rootKeys: configs.flatMap(({ root_keys }) => root_keys).join(),
    returnDomains: configs.flatMap(({ return_domains }) => return_domains).join(),
    /** By name, so that a server with broken DNS needs the last known address. */
    withName: (flag: string) => flag.replace(own.host.address, own.domain),
    stop: () => Promise.all([relayed.stop(), direct.program.stop(30_000)]),
  }
}

describe('stuck mail', { concurrency: true, timeout: 20 * minuteMs }, () => {
  const servers = new Map<Fault, MailServer>()
  let mailscout: Awaited<ReturnType<typeof startInstallations>>
  let webhooks: Awaited<ReturnType<typeof startReceiver>>

  async function install(fault: Fault, server: MailServer): Promise<void> {
    const { customers, rootKeys, returnDomains, withName } = mailscout
    const domains = `--return-domains ${returnDomains}`
    const responder = `--program ${server.program} --root-keys ${rootKeys} ${domains}`
    const addresses = ways.map((way) => `--address ${addressOf(fault, server, way)}`)
    // A single address gets a .forward.
    if (fault.by === 'forward')
      for (const address of addresses) await server.install(`${responder} ${address}`)
    const { install_flag } = await make<{ install_flag: string }>(customers.reported, 'reporters', {
      name: server.hostname,
    })
    const rest = { tables: `${responder} ${addresses.join(' ')}`, mailbox: domains, forward: '' }
    const said = await server.install(`${withName(install_flag)} ${rest[fault.by ?? 'tables']}`)
    assert.match(said, /first report was accepted/)
  }

  before(async () => {
    const waiting = []
    for (const fault of chosen)
      waiting.push({ fault, boot: await addMailServer(lab, fault.name, fault.system) })
    webhooks = await startReceiver(lab, 'webhooks')
    mailscout = await startInstallations()
    // Three at a time, and all before the first test, whose deadline a busy machine would miss.
    const queue = waiting.values()
    const bootInTurn = async () => {
      for (const { fault, boot } of queue) {
        const server = await boot()
        servers.set(fault, server)
        await install(fault, server)
      }
    }
    await Promise.all([bootInTurn(), bootInTurn(), bootInTurn()])
  })
  after(() => Promise.all([mailscout?.stop(), ...[...servers.values()].map(({ stop }) => stop())]))

  /** Resolves after the first pass. */
  async function watch(fault: Fault, server: MailServer, way: Way) {
    const customer = mailscout.customers[way]
    const [name, path] = [`${server.domain} ${way}`, `/${fault.name}/${way}`]
    const methods = [{ kind: 'webhook', address: webhooks.url + path }]
    const contact = await make(customer, 'contacts', { name, methods })
    const steps = [{ after_s: 0, contact_ids: [contact.id] }]
    const policy = await make(customer, 'escalation-policies', { name, steps })
    const address = addressOf(fault, server, way)
    const auth = { user: address, password: mailboxPassword }
    const mailbox = { protocol: 'imap', host: server.hostname, auth }
    const { id } = await make(customer, 'monitors', {
      name,
      ...(fault.by === 'mailbox'
        ? { kind: 'mailbox', target: { address, mailbox } }
        : { kind: 'roundtrip', target: { address } }),
      preset: 'quick',
      vantages: 1,
      escalation_policy_id: policy.id,
    })
    const hasPassed = async () =>
      /^(up|slow)$/.test((await customer.api.get<Monitor>(`/v1/monitors/${id}`)).decision)
    await until(`${name} to pass`, hasPassed, { withinMs: 6 * minuteMs, everyMs: 3000 })
    const alert = () => webhooks.received<Alert>(path).find(({ type }) => type === 'incident.opened')
    return async function testUntilAlert(): Promise<Alert> {
      assert.equal(alert(), undefined, `${name} has no alert before the fault`)
      await customer.api.post(`/v1/monitors/${id}/test`, {})
      return await until(`an alert for ${name}`, alert, { withinMs: alertMsMax, everyMs: 3000 })
    }
  }

  for (const fault of chosen)
    test(`${fault.name}: ${fault.direction} mail fails at the step ${fault.step}`, async (t) => {
      const server = servers.get(fault)
      assert.ok(server)
      const monitors = await Promise.all(ways.map((way) => watch(fault, server, way)))
      await fault.plant(server)
      const beganMs = performance.now()
      const [reported, ...others] = await Promise.all(
        monitors.map(async (testUntilAlert, at) => {
          const alert = await testUntilAlert()
          const seconds = Math.round((performance.now() - beganMs) / 1000)
          t.diagnostic(`${ways[at]}, after ${seconds} s: ${alert.data.text.replaceAll('\n', ' | ')}`)
          // For `--keep`.
          const report = await server.run('mailscout-reporter --print')
          const kept = JSON.stringify({ seconds, alert, report: JSON.parse(report) }, null, 2)
          writeFileSync(join(lab.directory, 'log', `alert-${fault.name}-${ways[at]}.json`), kept)
          return alert.data.incident
        }),
      )
      assert.ok(reported)
      const { direction, step } = reported.diagnosis
      assert.deepEqual({ direction, step }, { direction: fault.direction, step: fault.step })
      assert.match(reported.cause, fault.opening ?? new RegExp(`^${fault.direction} mail`))
      if (fault.reason !== undefined) assert.match(reported.cause, fault.reason)
      for (const { diagnosis } of others) {
        const seen = JSON.stringify(diagnosis)
        assert.ok(diagnosis.suspects.includes(fault.step) && !diagnosis.passed.includes(fault.step), seen)
      }
    })
})
