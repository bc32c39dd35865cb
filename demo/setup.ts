/**
 * Sets up the demo through the public API: three probes, a customer with a contact, and one monitor with
 * short intervals. Anything that already exists is reused.
 */
import { type PathStep, stepsOf, type Tested } from '../coordinator/core/incidents/steps.ts'
import type { Api } from './api.ts'

export const demoRegions = ['eu', 'us', 'ap'] as const
export type DemoRegion = (typeof demoRegions)[number]
/** What `npm start` calls them. Its folders, ports and addresses keep the short keys. */
export const regionNames: Record<DemoRegion, string> = { eu: 'frankfurt', us: 'virginia', ap: 'sydney' }

export const demoDomains = {
  customer: 'customer.example',
  reference: 'reference.example',
  stuck: 'shop.example',
  lossy: 'school.example',
  cutOff: 'hotel.example',
  reported: 'clinic.example',
}
export const watchedDomains = Object.values(demoDomains).filter((domain) => domain !== demoDomains.reference)
export const returnDomain = (region: DemoRegion): string => `${region}.probe.example`
export const returnAddress = (region: DemoRegion): string => `rt@${returnDomain(region)}`

type Named = { id: string; name: string }
type Probe = Named & { state: string; return_address: string | null; enrolment_token?: string }

export async function findOrCreate<T extends Named>(
  api: Api,
  path: string,
  name: string,
  body: object,
  query = '',
): Promise<T> {
  const { data } = await api.get<{ data: T[] }>(`${path}?limit=500${query}`)
  return data.find((item) => item.name === name) ?? (await api.post<T>(path, { name, ...body }))
}

/**
 * Creates the probe if needed. `token` is for enrollment, and null if the probe is enrolled or retired.
 * Without its identity, an enrolled probe gets a token too.
 */
export async function setUpProbe(
  api: Api,
  region: DemoRegion,
  { hasIdentity = true, regionName = region }: { hasIdentity?: boolean; regionName?: string } = {},
): Promise<{ retired: boolean; token: string | null }> {
  const { data } = await api.get<{ data: Probe[] }>('/v1/probes?limit=500')
  // By its address first, because it may have been renamed.
  const created =
    data.find(({ return_address }) => return_address === returnAddress(region)) ??
    (await findOrCreate<Probe>(api, '/v1/probes', `demo-${regionName}`, { region: regionName }))
  if (created.enrolment_token !== undefined) return { retired: false, token: created.enrolment_token }
  if (created.state === 'retired') return { retired: true, token: null }
  const isEnrolled = created.state !== 'pending'
  if (isEnrolled && hasIdentity) return { retired: false, token: null }
  const { enrolment_token } = await api.post<{ enrolment_token: string }>(
    `/v1/probes/${created.id}/enrolment-token`,
    isEnrolled ? { reset: true } : {},
  )
  return { retired: false, token: enrolment_token }
}

export type Monitor = Named &
  Tested & {
    customer_id: string
    escalation_policy_id: string | null
    created_at: string
    mail_system_id: string | null
  }

/** Searches by address, because the user may have renamed the monitor. */
export async function findMonitor(api: Api, domain = demoDomains.customer): Promise<Monitor | undefined> {
  const { data } = await api.get<{ data: Monitor[] }>(`/v1/monitors?search=scout@${domain}`)
  return data[0]
}

/** The monitor that tests only this step of the main domain's mail path. */
export async function findCheckOf(api: Api, step: PathStep): Promise<Monitor | undefined> {
  const { data } = await api.get<{ data: Monitor[] }>(`/v1/monitors?search=${demoDomains.stuck}`)
  return data.findLast((monitor) => stepsOf(monitor).every((tested) => tested === step))
}

/** By default a test runs every 20 min and times out after 10 min. */
export const shortTimes = {
  period_s: 10,
  timeout_s: 8,
  slow_s: 3,
  retest_wait_s: 3,
  hard_confirm_s: 10,
  open_period_s: 5,
  vantages: 3,
  quorum: 2,
  mode: 'seed',
}

/** Creates the demo customer and monitor, and returns its id. `server` is the customer's mail server. */
export async function setUpMonitor(api: Api, server: { host: string; port: number }): Promise<string> {
  const known = await findMonitor(api)
  if (known !== undefined) return known.id
  await findOrCreate(api, '/v1/service-levels', 'demo', {
    vantages: 3,
    quorum: 2,
    period_min_s: 5,
    mode: 'seed',
    channels: ['sms'],
    sms_per_day: 100,
  })
  const customer = await findOrCreate<Named>(api, '/v1/customers', 'Demo customer', { service_level: 'demo' })
  const ofCustomer = `&customer_id=${customer.id}`
  const owned = { customer_id: customer.id }
  const contact = await findOrCreate<Named>(
    api,
    '/v1/contacts',
    'Night shift',
    { ...owned, methods: [{ kind: 'sms', address: '+61400000000' }] },
    ofCustomer,
  )
  const policy = await findOrCreate<Named>(
    api,
    '/v1/escalation-policies',
    'Alert the night shift',
    { ...owned, steps: [{ after_s: 0, contact_ids: [contact.id] }], repeat: 0 },
    ofCustomer,
  )
  const monitor = await findOrCreate<Named>(
    api,
    '/v1/monitors',
    'Demo customer mail',
    {
      ...owned,
      kind: 'roundtrip',
      target: { address: `scout@${demoDomains.customer}`, ...server },
      ...shortTimes,
      escalation_policy_id: policy.id,
    },
    ofCustomer,
  )
  return monitor.id
}

export async function setUpStatusPage(api: Api, monitor_id: string): Promise<string> {
  type StatusPage = { url: string }
  // Accept any existing page, because the user may have edited the demo's.
  const { data } = await api.get<{ data: StatusPage[] }>('/v1/status-pages?limit=500')
  const known = data.at(-1)
  if (known !== undefined) return known.url
  const { customer_id } = await api.get<{ customer_id: string }>(`/v1/monitors/${monitor_id}`)
  const monitors = [{ monitor_id, name: 'Mail delivery' }]
  const statusPage = { customer_id, title: 'Demo customer e-mail', slug: 'demo', published: true, monitors }
  return (await api.post<StatusPage>('/v1/status-pages', statusPage)).url
}

/** The configuration of a responder that answers by SMTP; `inboxOf` says where each probe receives mail. */
export async function responderConfig(api: Api, inboxOf: (region: DemoRegion) => string): Promise<object> {
  const routes = Object.fromEntries(demoRegions.map((region) => [returnDomain(region), inboxOf(region)]))
  const { root_key } = await api.get<{ root_key: string }>('/v1/me')
  return { root_keys: [root_key], return_domains: Object.keys(routes), submit: { routes } }
}
