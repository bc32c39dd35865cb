/**
 * An installation whose keys a case may replace: `mailscout serve` with an inbox of its own, two more probes
 * and a reference server. Its responders run on the lab's shared customer.
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { buildResponder } from '../../../../scripts/build-responder.ts'
import type { Lab } from './lab.ts'
import { awaitPort, mustRunInside, type Program } from './processes.ts'
import { addProbe, mailscout, ownInbox, startCenter } from './start.ts'
import { responderState, Watched } from './watched.ts'

const returnDomain = 'keys-probe.test'
const referenceDomain = 'keys-reference.test'
const level = {
  name: 'keys',
  vantages: 3,
  quorum: 2,
  period_min_s: 1,
  mode: 'fast',
  channels: ['sms'],
  sms_per_day: 1000,
}
const timing = {
  period_s: 12,
  timeout_s: 10,
  slow_s: 9,
  retest_wait_s: 2,
  hard_confirm_s: 8,
  open_period_s: 8,
}

export async function startOwnKeysInstallation(lab: Lab) {
  const addHost = (name: string, domain = `${name}.${returnDomain}`) => {
    const host = lab.network.addHost({ name: `keys-${name}` })
    return { name, host, domain, exchanger: domain }
  }
  const local = addHost('local')
  const others = [addHost('east'), addHost('west')]
  const referenceHost = addHost('ref', referenceDomain)
  await lab.dns.add(local, referenceHost, ...others)
  const center = await startCenter(lab, 'serve', {
    name: 'keys-serve',
    at: local.host,
    env: { ...ownInbox(local.domain), MAILSCOUT_REFERENCES: `scout@${referenceDomain}` },
  })
  const { api, env, program: serve } = center
  const bundle = lab.share(await buildResponder(join(lab.directory, 'keys-responder.cjs')))
  const { root_key: firstKey } = await api.get<{ root_key: string }>('/v1/me')

  const referenceFile = join(lab.directory, 'keys-reference.json')
  const reference = lab.programs.prepare({
    name: 'keys-reference',
    at: referenceHost.host,
    command: [process.execPath, bundle, 'sink', '--listen', '0.0.0.0:25'],
    env: { MAILSCOUT_RESPONDER_CONFIG: referenceFile },
  })
  const trusting = (rootKey: string) => ({ root_keys: [rootKey], return_domains: [returnDomain] })
  async function runReference(rootKey: string): Promise<void> {
    const state_dir = join(lab.directory, 'keys-reference-state')
    writeFileSync(referenceFile, JSON.stringify({ ...trusting(rootKey), submit: 'mx', state_dir }))
    await reference.stop()
    reference.start()
    await awaitPort(referenceHost.host, 25)
  }
  /** What install.sh takes for /, because the lab's hosts share their files. */
  const prefixOf = (user: string) => join(lab.directory, `${user}-root`)
  function configureResponder(rootKey: string, user: string): void {
    const on = lab.customer
    const config = {
      ...trusting(rootKey),
      addresses: [`${user}@${on.domain}`],
      state_dir: responderState(on, user),
    }
    const file = join(prefixOf(user), 'etc/mailscout/responder.json')
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, JSON.stringify(config))
    on.setForward(user, `"|env MAILSCOUT_RESPONDER_CONFIG=${file} ${lab.userNode} ${bundle}"`)
  }
  await runReference(firstKey)

  const remotes = new Map<string, Program>()
  for (const { name, host, domain } of others)
    remotes.set(name, (await addProbe(lab, center, { name, at: host, env: ownInbox(domain) })).program)
  await api.post('/v1/service-levels', level)
  let customers = 0

  return {
    api,
    serve,
    /** By name, which is also the region. */
    remotes,
    dataDir: env.DATA_DIR,
    returnAddress: `rt@${local.domain}`,
    command: (name: string) => mustRunInside(local.host, [...mailscout, name], { env, timeoutMs: 120_000 }),
    /** A customer with a phone and a round trip, whose responder has the first root key. */
    async watch(name: string): Promise<Watched> {
      const user = `keys-${name}`
      const address = lab.customer.addUser(user)
      configureResponder(firstKey, user)
      const customer = await api.post<{ id: string }>('/v1/customers', { name, service_level: level.name })
      const make = (what: string, body: object) =>
        api.post<{ id: string }>(`/v1/${what}`, { customer_id: customer.id, name, ...body })
      const phone = `+6140005000${++customers}`
      const contact = await make('contacts', { methods: [{ kind: 'sms', address: phone }] })
      const policy = await make('escalation-policies', { steps: [{ after_s: 0, contact_ids: [contact.id] }] })
      const settings = { kind: 'roundtrip', target: { address }, escalation_policy_id: policy.id, ...timing }
      const { id } = await make('monitors', settings)
      return new Watched({ api, sms: lab.sms, id, user, address, on: lab.customer, phones: [phone] })
    },
    async trustOnly(rootKey: string, responder: Watched | 'reference'): Promise<void> {
      if (responder === 'reference') return await runReference(rootKey)
      const program = ['--program', bundle, '--node', lab.userNode]
      await mustRunInside(
        lab.customer.host,
        ['sh', join(lab.directory, 'install.sh'), ...program, '--root-keys', rootKey, '--replace-root-keys'],
        { env: { MAILSCOUT_PREFIX: prefixOf(responder.user) } },
      )
    },
    stop: () => Promise.all([serve, reference, ...remotes.values()].map((program) => program.stop())),
  }
}

export type OwnKeysInstallation = Awaited<ReturnType<typeof startOwnKeysInstallation>>
