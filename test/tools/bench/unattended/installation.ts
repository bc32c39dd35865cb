/**
 * `mailscout serve`, two more probes and a reference server. Their hosts have no network delay, because the
 * program that makes it would need as much CPU as Mailscout.
 */
import { join } from 'node:path'
import { ownCustomerId } from '../../../../coordinator/core/operations/built-in.ts'
import type { Api, Probe } from '../../../installations/system/lab/api.ts'
import type { Lab } from '../../../installations/system/lab/lab.ts'
import {
  fetchResponderConfig,
  operatorPhone,
  referenceAddress,
  startReference,
} from '../../../installations/system/lab/mailscout.ts'
import type { Host } from '../../../installations/system/lab/network.ts'
import { addProbe, ownInbox, port, startCenter } from '../../../installations/system/lab/start.ts'
import { until } from '../../../installations/system/lab/until.ts'
import { patienceMs } from '../../../support/patience.ts'

export type Installation = Awaited<ReturnType<typeof startInstallation>>

/** `everywhere`: for all programs. `serve`: its own settings, given its host. */
type Settings = {
  everywhere?: Record<string, string>
  serve?: (host: Host) => Promise<Record<string, string>>
}

export const level = {
  name: 'three',
  vantages: 3,
  quorum: 2,
  period_min_s: 1,
  mode: 'seed',
  channels: ['sms'],
  sms_per_day: 10_000,
}

export async function startInstallation(lab: Lab, { everywhere = {}, serve }: Settings = {}) {
  const main = lab.network.addHost({ name: 'first' })
  const others = ['second', 'third'].map((name) => lab.network.addHost({ name }))
  const domainOf = ({ name }: Host) => `${name}.probe.test`
  await lab.dns.add(
    ...[main, ...others].map((host) => ({ domain: domainOf(host), exchanger: domainOf(host), host })),
  )
  const settingsOf = (host: Host) => ({ ...ownInbox(domainOf(host)), ...everywhere })
  const center = await startCenter(lab, 'serve', {
    name: 'serve-first',
    at: main,
    env: {
      ...settingsOf(main),
      MAILSCOUT_OPERATOR_PHONE: operatorPhone,
      MAILSCOUT_REFERENCES: referenceAddress,
      ...(await serve?.(main)),
    },
  })
  const { api, client, key, env } = center
  const url = `http://${main.address}:${port}`
  // By API, because that also answers the dashboard's first questions.
  await api.patch('/v1/settings', { public_url: url })
  await api.post('/v1/service-levels', level)
  const probes = await Promise.all(
    others.map((at) => addProbe(lab, center, { name: at.name, at, env: settingsOf(at) })),
  )
  const awaitProbes = () =>
    until(
      'three probes to be connected',
      async () =>
        (await api.list<Probe>('/v1/probes')).filter(({ state }) => state === 'connected').length === 3,
      { withinMs: patienceMs, everyMs: 500 },
    )
  await awaitProbes()
  const responderConfig = await fetchResponderConfig(api, ownCustomerId)
  await startReference(lab, responderConfig, everywhere)

  let customerCount = 0
  return {
    api,
    client,
    key,
    url,
    served: center.program,
    probes: probes.map(({ program }) => program),
    awaitProbes,
    responderConfig,
    dataFolder: env.DATA_DIR,
    probeFolders: [join(env.DATA_DIR, 'probe'), ...probes.map(({ dataDir }) => dataDir)],
    toOperator: () => lab.sms.received(operatorPhone).map(({ text }) => text),
    /** With one phone, which gets the alerts of all its monitors. */
    async addCustomer(monitors: readonly ({ name: string } & Record<string, unknown>)[]) {
      customerCount += 1
      const phone = `+6140005${String(customerCount).padStart(4, '0')}`
      const made = await api.post<{ customer: { id: string }; monitors: Onboarded[] }>(
        '/v1/customers/onboard',
        {
          external_id: `customer${customerCount}`,
          name: `Customer ${customerCount}`,
          service_level: level.name,
          contacts: [{ external_id: 'admin', name: 'Admin', methods: [{ kind: 'sms', address: phone }] }],
          monitors: monitors.map((monitor) => ({ external_id: monitor.name, ...monitor })),
        },
      )
      return { id: made.customer.id, monitors: made.monitors, phone, sms: () => lab.sms.received(phone) }
    },
  }
}

type Onboarded = { id: string; forward_address: string | null }
export type Customer = Awaited<ReturnType<Installation['addCustomer']>>

export const awaitStatus = (api: Api, monitorId: string, wanted: string, withinMs = patienceMs) =>
  until(
    `monitor ${monitorId} to be ${wanted}`,
    async () => (await api.get<{ decision: string }>(`/v1/monitors/${monitorId}`)).decision === wanted,
    { withinMs, everyMs: 500 },
  )

/** The first word of each message, such as DOWN. */
export const keywordsOf = (messages: readonly { text: string }[]): string[] =>
  messages.map(({ text }) => /^[A-Z]+( [A-Z]{2,}\b)*/.exec(text)?.[0] ?? text)

export const awaitMessages = ({ sms }: Customer, count: number, withinMs = patienceMs) =>
  until(`SMS number ${count}`, () => sms().length >= count, { withinMs, everyMs: 250 })
