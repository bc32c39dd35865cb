/** An installation with up to three locations, one customer and by default no reference server. */

import { join } from 'node:path'
import { buildResponder } from '../../../../scripts/build-responder.ts'
import type { Api } from './api.ts'
import type { Lab } from './lab.ts'
import type { MailHost } from './mail-host.ts'
import { addMailProvider, type MailProvider } from './mail-provider.ts'
import { fetchResponderConfig, operatorPhone } from './mailscout.ts'
import type { Host } from './network.ts'
import { addProbe, ownInbox, startCenter } from './start.ts'
import { responderState, Watched } from './watched.ts'

/** `central`: its host sets no mail, and it has no DNS records. */
export type Sending = 'own inbox' | 'relay' | 'central'
export type Location = { name: string; host: Host; sending: Sending; provider: MailProvider | undefined }
export type Fleet = Awaited<ReturnType<typeof startFleet>>

const level = { name: 'lab', vantages: 3, quorum: 2, period_min_s: 1, mode: 'seed', channels: ['sms'] }
const timing = { period_s: 20, timeout_s: 18, slow_s: 17, retest_wait_s: 3, open_period_s: 15 }

/** `sendings`: how each location sends and receives, by its name. `env`: more settings of the coordinator. */
export async function startFleet(
  lab: Lab,
  sendings: Record<string, Sending>,
  env: Record<string, string> = {},
) {
  const locations: Location[] = []
  for (const [name, sending] of Object.entries(sendings))
    locations.push(await addLocation(lab, name, sending))
  const center = await startCenter(lab, 'coordinator', {
    name: 'coordinator',
    at: lab.host('coordinator'),
    env: {
      DATABASE_URL: lab.database.url,
      PUBLIC_URL: 'https://mailscout.test',
      MAILSCOUT_OPERATOR_PHONE: operatorPhone,
      ...env,
    },
  })
  const { api } = center
  const probes = await Promise.all(
    locations.map(
      async (one) =>
        (await addProbe(lab, center, { name: one.name, at: one.host, env: mailOf(one) })).program,
    ),
  )
  await api.post('/v1/service-levels', { ...level, sms_per_day: 10_000 })
  const customer = await api.post<{ id: string }>('/v1/customers', { name: 'Lab', service_level: level.name })
  const make = async (collection: string, body: object) =>
    (await api.post<{ id: string }>(`/v1/${collection}`, { customer_id: customer.id, ...body })).id
  const responderConfig = await fetchResponderConfig(api, customer.id)
  const bundle = lab.share(await buildResponder(join(lab.directory, 'mailscout-responder.cjs')))
  let phones = 0
  await testSms(api, {})
  await api.patch('/v1/settings', { dead_host_alert_declined: true })

  /** Creates a monitor with its own phone. */
  async function watch(
    name: string,
    on: MailHost,
    kind: string,
    target: object,
    more: object = {},
  ): Promise<Watched> {
    const phone = `+6140002${String(++phones).padStart(4, '0')}`
    const contact_id = await make('contacts', { name, methods: [{ kind: 'sms', address: phone }] })
    await testSms(api, { contact_id })
    const steps = [{ after_s: 0, contact_ids: [contact_id] }]
    const escalation_policy_id = await make('escalation-policies', { name, steps, repeat: 0 })
    const id = await make('monitors', {
      name,
      kind,
      target,
      ...timing,
      hard_confirm_s: 15,
      escalation_policy_id,
      ...more,
    })
    return new Watched({ api, sms: lab.sms, id, user: name, phones: [phone], on, address: '' })
  }

  /** `domain`: another one that the host takes mail for. `more`: settings of the monitor. */
  function watchRoundTrip(
    user: string,
    on: MailHost,
    {
      return_domains,
      domain = on.domain,
      ...more
    }: {
      return_domains?: string[]
      domain?: string
      vantages?: number
      quorum?: number
      hard_confirm_s?: number
    } = {},
  ): Promise<Watched> {
    on.addUser(user)
    const address = `${user}@${domain}`
    const config = {
      ...responderConfig,
      ...(return_domains && { return_domains }),
      addresses: [address],
      state_dir: responderState(on, user),
    }
    const file = on.writeFor(user, 'responder.json', JSON.stringify(config), 0o644)
    on.setForward(user, `"|env MAILSCOUT_RESPONDER_CONFIG=${file} ${lab.userNode} ${bundle}"`)
    return watch(user, on, 'roundtrip', { address }, more)
  }

  return { api, locations, probes, watch, watchRoundTrip }
}

/** Readiness asks for this, for each phone. */
async function testSms(api: Api, to: object): Promise<void> {
  const { id } = await api.post<{ id: string }>('/v1/sms-tests', to)
  await api.post(`/v1/sms-tests/${id}/answer`, {})
}

async function addLocation(lab: Lab, name: string, sending: Sending): Promise<Location> {
  const host = lab.network.addHost({ name })
  if (sending === 'relay')
    return {
      name,
      host,
      sending,
      provider: await addMailProvider(lab, `${name}mail`, { probe: 'app-password' }),
    }
  if (sending === 'own inbox')
    await lab.dns.add({ domain: `${name}.probe.test`, exchanger: `mx.${name}.probe.test`, host })
  return { name, host, sending, provider: undefined }
}

function mailOf({ name, sending, provider }: Location): Record<string, string> {
  if (sending === 'central') return {}
  if (provider === undefined) return ownInbox(`${name}.probe.test`)
  const account = `probe%40${provider.domain}:app-password@${provider.hostname}`
  return {
    MAILSCOUT_RELAY: `smtp://${account}`,
    MAILSCOUT_INBOX: `imaps://${account}/INBOX`,
    MAILSCOUT_RELAY_PER_HOUR: '10000',
  }
}
