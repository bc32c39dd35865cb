/**
 * A second installation of Mailscout, with two probes. The shared one is unsuitable: its probes use the lab's
 * DNS, and its other cases must not be affected by blocklists.
 */
import { join } from 'node:path'
import { buildResponder } from '../../../../../scripts/build-responder.ts'
import { Database } from '../database.ts'
import type { Lab } from '../lab.ts'
import type { MailHost } from '../mail-host.ts'
import { fetchResponderConfig } from '../mailscout.ts'
import type { Host } from '../network.ts'
import type { Programs } from '../processes.ts'
import { addProbe, ownInbox, startCenter } from '../start.ts'
import { Watched } from '../watched.ts'

const level = { name: 'two', vantages: 2, quorum: 2, period_min_s: 1, mode: 'seed', channels: ['sms'] }
/** Each test starts a responder, so a shorter interval would only overload a small machine. */
const timing = { period_s: 10, timeout_s: 30, slow_s: 25 }

export type Installation = Awaited<ReturnType<typeof startInstallation>>

/** `probeHosts` need their resolvers only once there is a monitor. */
export async function startInstallation(
  lab: Lab,
  programs: Programs,
  host: Host,
  probeHosts: readonly Host[],
) {
  const directory = join(lab.directory, host.name)
  const database = new Database(programs, host, join(directory, 'postgres'))
  await database.start()
  await database.prepare()
  const apart = { ...lab, programs }
  const [center, bundle] = await Promise.all([
    startCenter(apart, 'coordinator', { name: host.name, at: host, env: { DATABASE_URL: database.url } }),
    buildResponder(join(directory, 'responder-of-domains.cjs')).then((file) => lab.share(file)),
  ])
  const { api } = center
  await api.post('/v1/service-levels', { ...level, sms_per_day: 1000 })
  const customer = await api.post<{ id: string }>('/v1/customers', { name: 'Lab', service_level: level.name })
  const make = async (collection: string, body: object) =>
    (await api.post<{ id: string }>(`/v1/${collection}`, { customer_id: customer.id, ...body })).id
  const probes = await Promise.all(
    probeHosts.map((at) =>
      addProbe(apart, center, { name: at.name, at, env: ownInbox(`${at.name}.probe.test`) }),
    ),
  )
  const trust = await fetchResponderConfig(api, customer.id)
  let phones = 0

  /** Monitors NAME@NAME.test, which keeps a copy of each test message, and has a phone of its own. */
  async function watch(on: MailHost, name: string): Promise<Watched> {
    const address = `${name}@${name}.test`
    on.addUser(name)
    const own = { addresses: [address], envelope_from: `bounces@${name}.test` }
    const config = JSON.stringify({ ...trust, ...own, state_dir: join(on.home(name), 'state') })
    const file = on.writeFor(name, 'responder.json', config, 0o644)
    on.setForward(name, `\\${name}, "|env MAILSCOUT_RESPONDER_CONFIG=${file} ${lab.userNode} ${bundle}"`)
    const phone = `+6140002${String(++phones).padStart(4, '0')}`
    const contact = await make('contacts', { name, methods: [{ kind: 'sms', address: phone }] })
    const steps = [{ after_s: 0, contact_ids: [contact] }]
    const policy = await make('escalation-policies', { name, steps, repeat: 0, warnings: 'all_channels' })
    const monitor = { name, kind: 'roundtrip', target: { address }, escalation_policy_id: policy }
    const id = await make('monitors', { ...monitor, ...timing })
    return new Watched({ api, sms: lab.sms, id, user: name, address, on, phones: [phone] })
  }

  /** As POST /v1/domains/{id}/check, without its limit of one call in 30 seconds. */
  async function checkNow(domains: readonly string[]): Promise<void> {
    const names = `'{${domains.join(',')}}'`
    await database.query(
      `update domains set due_at = now(), ask_all = true where name = any(${names})`,
      'mailscout',
    )
  }

  return { api, probes, watch, checkNow }
}
