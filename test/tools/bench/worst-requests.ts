/** The requests of the worst customer: every operation of the OpenAPI document, and the pages outside it. */
import { dayMs, isoTime } from '../../../common/durations.ts'
import type { Json } from '../../support/coordinator/api.ts'
import { dereference } from '../../support/coordinator/openapi.ts'
import type { Coordinator } from './coordinator.ts'
import { monitorsAt, times } from './worst-data.ts'

export type Request = { name: string; method: string; url: string; body?: unknown }
type Customer = { id: string; name: string }

const absent = '01930000-0000-7000-8000-000000000000'
const day = (daysAgo: number) => isoTime(Date.now() - daysAgo * dayMs).slice(0, 10)

/**
 * Reads come first. `last` contains the requests that affect the whole customer, ending with its deletion.
 */
export async function requestsOf(
  { api, admin }: Coordinator,
  customer: Customer,
  scale: number,
): Promise<{ first: Request[]; last: Request[] }> {
  const { paths } = dereference(await api.get<Json>('/openapi.json'))
  const ids: Record<string, string> = { customers: customer.id, reports: customer.id }
  // Each row reads all its customer's data, so more rows for this customer would keep a core busy throughout.
  const ownerOf = (row: number) => (row < 3 ? customer.name : `Other ${row}`)
  const rows = times(1000 * scale, (n) => `${ownerOf(n)},d${n}.example,d${n}.example`)
  const csv = ['customer,domain,host', ...rows].join('\n')
  ids.imports = (await api.post<Json>('/v1/imports', { csv })).id
  for (const [path, { get }] of Object.entries<Json>(paths)) {
    const [, collection = ''] = /^\/v1\/([\w-]+)$/.exec(path) ?? []
    const hasOwner = get?.parameters?.some(({ name }: Json) => name === 'customer_id')
    if (!hasOwner || !paths[`${path}/{id}`]) continue
    ids[collection] ??= (await api.get<Json>(`${path}?limit=1&customer_id=${customer.id}`)).data?.[0]?.id
  }
  const documented = Object.entries<Json>(paths).flatMap(([path, operations]) =>
    Object.entries<Json>(operations).flatMap(([verb, operation]): Request[] => {
      const method = verb.toUpperCase()
      const isList = operation.parameters?.some(({ name }: Json) => name === 'limit')
      const url = path.replace(/\{\w+\}/g, ids[path.split('/')[2] ?? ''] ?? absent)
      const request = { name: `${method} ${path}`, method, url: isList ? `${url}?limit=${500 * scale}` : url }
      const schema = operation.requestBody?.content['application/json']?.schema
      if (schema === undefined) return [request]
      const wrong = { ...request, name: `${request.name}, all wrong`, body: allWrong(schema, scale) }
      return [wrong, { ...request, body: {} }]
    }),
  )
  await admin`update customers set external_id = id where id = ${customer.id}`
  const feed = await api.post<Json>(`/v1/schedules/${ids.schedules}/feed`, {})
  const rank = ({ method }: Request) => (method === 'GET' ? 0 : method === 'DELETE' ? 2 : 1)
  const requests = [...awkward(customer, ids, scale, new URL(feed.url).pathname), ...documented]
  requests.sort((a, b) => rank(a) - rank(b))
  const isLast = ({ method, name }: Request) => method !== 'GET' && name.includes('/customers/')
  const open = await api.get<Json>(`/v1/incidents?open=true&limit=2&customer_id=${customer.id}`)
  const url = `/v1/incidents/${open.data[1].id}/acknowledge`
  return {
    first: requests.filter((one) => !isLast(one)),
    last: [
      { name: 'acknowledge while alerts go out', method: 'POST', url, body: {} },
      ...requests.filter(isLast),
    ],
  }
}

/** As many wrong values as a request may have, in every field. */
function allWrong({ properties = {} }: Json, scale: number): object {
  const names = Object.keys(properties)
  return Object.fromEntries(names.map((name) => [name, times((1900 * scale) / names.length - 1, () => 0)]))
}

function awkward(
  { id, name }: Customer,
  ids: Record<string, string>,
  scale: number,
  feed: string,
): Request[] {
  const get = (url: string, title = url): Request => ({ name: `GET ${title}`, method: 'GET', url })
  const apply = (title: string, lists: object, query = '?dry_run=true'): Request => ({
    name: `apply, ${title}`,
    method: 'POST',
    url: `/v1/config/apply${query}`,
    body: { customers: [{ name, ...lists }] },
  })
  const monitors = (more: object) =>
    times(0.95 * monitorsAt(scale), (n) => ({
      name: `New ${n}`,
      kind: 'roundtrip',
      target: { address: `scout@new${n}.example` },
      ...more,
    }))
  const onboard = (title: string): Request => ({
    name: `onboard, ${title}`,
    method: 'POST',
    url: '/v1/customers/onboard',
    body: {
      external_id: id,
      labels: Object.fromEntries(times(32, (n) => [`label-${n}`, 'x'.repeat(200)])),
      monitors: monitors({})
        .slice(0, 100)
        .map((monitor, n) => ({ ...monitor, external_id: `${n}` })),
    },
  })
  const window = { name: 'Wrong', monitors: times(1900, () => 0) }
  return [
    ...['', 'status.json', 'feed.atom', 'badge.svg'].map((file, page) => get(`/status/page-${page}/${file}`)),
    get(feed, 'calendar'),
    get('/', 'dashboard'),
    ...['json', 'html', 'csv'].map((format) =>
      get(`/v1/reports/${id}?first_day=${day(23)}&format=${format}`, `longest report as ${format}`),
    ),
    get(`/v1/reports?first_day=${day(360)}&format=csv`, 'usage of a year'),
    get(`/v1/schedules/${ids.schedules}/shifts?to=${day(-399)}T00:00:00Z`, 'shifts of 399 days'),
    get(`/v1/monitors/${ids.monitors}/availability?from=${day(360)}T00:00:00Z`, 'availability of a year'),
    get(`/v1/monitors?search=mail&limit=${500 * scale}`, 'search'),
    get(`/v1/monitors?order=grouped&include=summary&customer_id=${id}`, 'overview'),
    get(`/v1/monitors?order=grouped&label=${times(32, (n) => `label-${n}=x`).join()}`, 'labels'),
    get('/v1/monitors?order=grouped&external_id=none', 'an unknown external id'),
    onboard('new monitors'),
    onboard('repeated'),
    apply('windows all wrong', { maintenance_windows: times(2500 * scale, () => window) }),
    apply('a typo in each monitor', { monitors: monitors({ perod_s: 60 }) }),
    apply('an unknown policy in each monitor', { monitors: monitors({ escalation_policy: 'Polcy 1' }) }),
    apply('new monitors', { monitors: monitors({}) }),
  ]
}
