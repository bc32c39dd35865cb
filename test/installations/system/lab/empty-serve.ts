/** `mailscout serve` on a host of its own, from an empty folder, with the monitors that the wizard makes. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import type { Discovery } from '../../../../coordinator/contract/monitors/discoveries.ts'
import { ownCustomerId as customer_id } from '../../../../coordinator/core/operations/built-in.ts'
import { monitorsOf } from '../../../../coordinator/web/setup/discovery/selection.ts'
import type { Api, Incident, Monitor, Result } from './api.ts'
import type { Lab } from './lab.ts'
import type { MailHost } from './mail-host.ts'
import type { Host } from './network.ts'
import { SmsGateway } from './sms-gateway.ts'
import { startCenter } from './start.ts'
import { never, until } from './until.ts'

export const anna = { password: 'her-password', phone: '+61400030000' }
const patiently = { withinMs: 120_000, everyMs: 1000 }

export type Wish = {
  /** The roles to tick besides the recommended ones. */
  also?: readonly string[]
  /** The roles to tick instead of the recommended ones. */
  only?: readonly string[]
  /** The responder's bundle, for a round trip. */
  responder?: string
  preset?: 'quick' | 'classic'
}

export async function startEmptyServe(lab: Lab, host: Host, settings: Record<string, string> = {}) {
  // On the same host, like a modem, so that a false alert shows even without an uplink.
  const sms = new SmsGateway(lab.programs, host, join(lab.directory, `${host.name}-sms`))
  await sms.start()
  const { api, program } = await startCenter({ ...lab, sms }, 'serve', {
    name: `serve-${host.name}`,
    at: host,
    env: {
      MAILSCOUT_OPERATOR_PHONE: anna.phone,
      MAILSCOUT_ALLOW_TARGETS: '10.77.0.0/16,198.51.100.0/24',
      ...settings,
    },
  })
  const make = (what: string, body: object) =>
    api.post<{ id: string }>(`/v1/${what}`, { customer_id, ...body })
  const contact = await make('contacts', { name: 'Anna', methods: [{ kind: 'sms', address: anna.phone }] })
  const steps = [{ after_s: 0, contact_ids: [contact.id] }]
  const policy = await make('escalation-policies', { name: 'Anna', steps })
  const monitors = () => api.list<Monitor & { kind: string }>('/v1/monitors')
  const awaitAllUp = (withinMs = patiently.withinMs) =>
    until(
      'all monitors to pass',
      async () => (await monitors()).every(({ decision }) => decision === 'up' || decision === 'slow'),
      { ...patiently, withinMs },
    )
  const texts = (pattern = /./) =>
    sms.received(anna.phone).flatMap(({ text }) => (pattern.test(text) ? text : []))
  const add = async (name: string, wanted: readonly object[]) => {
    await make('mail-systems', { name, monitors: wanted, escalation_policy_id: policy.id })
  }

  return {
    api,
    program,
    monitors,
    awaitAllUp,
    texts,
    received: () => sms.received(anna.phone),
    async noDown(forMs: number): Promise<void> {
      await never('a DOWN', () => texts(/DOWN/).length > 0, forMs)
      assert.deepEqual(texts(/DOWN/), [])
    },
    add,
    results: (id: string) => api.list<Result>(`/v1/monitors/${id}/results?limit=200`),
    incidents: () => api.list<Incident>('/v1/incidents'),
    awaitText: (pattern: RegExp, count: number, withinMs: number) =>
      until(`SMS number ${count} like ${pattern}`, () => texts(pattern)[count - 1], {
        withinMs,
        everyMs: 500,
      }),
    async runWizard(server: MailHost, wish: Wish = {}): Promise<void> {
      const { also = [], only, responder, preset = 'quick' } = wish
      const user = `anna@${server.domain}`
      const ticked = (await discover(api, user)).filter(
        ({ role, recommended }) => only?.includes(role) ?? (recommended || also.includes(role)),
      )
      const testAddress = server.addUser('scout')
      // The first test message must wait for the responder.
      server.setForward('scout', '"|exit 75"')
      await add(server.domain, monitorsOf({ ticked, user, password: anna.password, testAddress, preset }))
      const roundTrip = (await monitors()).find(({ kind }) => kind === 'roundtrip')
      if (roundTrip !== undefined)
        await installResponder(api, roundTrip.id, server, `${lab.userNode} ${responder}`)
      await awaitAllUp()
    },
  }
}

export type EmptyServe = Awaited<ReturnType<typeof startEmptyServe>>

async function discover(api: Api, subject: string): Promise<Discovery['proposals']> {
  const request = () => api.post<Discovery>('/v1/discoveries', { customer_id, subject })
  const { id } = await until('the probe to take a discovery', request, patiently)
  const proposals = async () => {
    const discovery = await api.get<Discovery>(`/v1/discoveries/${id}`)
    return discovery.state === 'done' && discovery.proposals
  }
  return await until('the proposals', proposals, patiently)
}

async function installResponder(api: Api, monitorId: string, server: MailHost, command: string) {
  const { config } = await api.get<{ config: object }>(`/v1/monitors/${monitorId}/responder`)
  const text = JSON.stringify({ ...config, state_dir: server.home('scout') })
  const file = server.writeFor('scout', 'responder.json', text, 0o644)
  server.setForward('scout', `"|env MAILSCOUT_RESPONDER_CONFIG=${file} ${command}"`)
}
