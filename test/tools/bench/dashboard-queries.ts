/**
 * `dashboard-queries`: the dashboard's requests, with 10,000 mostly healthy monitors of 400 customers and a
 * year of roll-ups. The figure is the p99 of the slowest request, up to the complete response and excluding
 * the network. Each run queries a different monitor and customer. The requests about locations come last,
 * with 30 probes and a day of results. `dashboard-locations` compares their medians with the overview's list.
 */

import { dayMs, isoTime } from '../../../common/durations.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { historyQuery } from '../../../coordinator/web/charts/history-query.ts'
import type { FleetSubjects } from '../../support/samples/large-fleet.ts'
import { benchOverview } from './dashboard-browser.ts'
import { type DashboardServer, withLargeInstallation } from './dashboard-server.ts'
import { againstGoal, type Row } from './report.ts'
import { sized } from './size.ts'

const goalMs = 50
const runs = sized(200, 2)
const warmUps = sized(20, 0)

const nowMs = systemRuntime.wallMs()
const ago = (days: number) => isoTime(nowMs - days * dayMs)

const overviewList = '/v1/monitors?order=grouped&include=summary&limit=50'

const questions = [
  '/session',
  '/forms.json',
  '/v1/readiness',
  '/v1/customers?limit=500',
  '/v1/customers/{customer}',
  '/v1/customer-summaries?limit=100',
  '/v1/customer-summaries?limit=1&customer_id={customer}',
  ...['', 'problem=true', 'search=mail1', 'customer_id={customer}'].map(
    (filter) => `/v1/domain-summaries?limit=100&${filter}`,
  ),
  '/v1/monitors?order=grouped&include=summary&limit=50&customer_id={customer}&domain=mail1.example',
  '/v1/incidents?customer_id={customer}&domain=mail1.example',
  ...['m', 'mail7', 'mail1234.example', 'customer 12', 'K7QX', 'nothing'].map((q) => `/v1/search?q=${q}`),
  '/v1/service-levels',
  '/v1/monitors/counts',
  overviewList,
  '/v1/incidents?open=true&limit=500',
  '/v1/pages?limit=100',
  '/v1/probes?limit=500',
  '/v1/monitors?order=grouped&include=summary&limit=50&search=scout@mail1.example',
  '/v1/monitors?order=grouped&include=summary&limit=50&search=customer',
  '/v1/monitors?order=grouped&include=summary&limit=50&standing=down',
  '/v1/monitors?order=grouped&include=summary&limit=50&customer_id={customer}',
  '/v1/monitors?order=grouped&include=summary&limit=50&customer_id={customer}&group=Head+office',
  '/v1/monitors?order=grouped&include=summary&limit=50&ids={monitor}',
  '/v1/monitors?limit=500&customer_id={customer}',
  '/v1/monitors/counts?customer_id={customer}',
  '/v1/monitors/preview?customer_id={customer}&escalation_policy_id={customer}',
  ...['', '/results?limit=500', '/availability', '/legs', '/responder', '/progress'].map(
    (part) => `/v1/monitors/{monitor}${part}`,
  ),
  ...[1 / 24, 1, 7, 30, 90, 365].map(
    (days) =>
      `/v1/monitors/{monitor}/history?${new URLSearchParams(historyQuery(nowMs - days * dayMs, nowMs))}`,
  ),
  ...[
    '',
    'monitor_id={monitor}',
    'customer_id={customer}',
    'search=mail1.example',
    'kind=unconfirmed',
    `to=${ago(179)}`,
  ].map((filter) => `/v1/incidents?${filter}`),
  '/v1/incidents/{incident}',
  '/v1/incidents/{incident}/events',
  '/v1/pages?incident_id={incident}',
  '/v1/mail-systems?limit=12',
  '/v1/mail-systems/{customer}',
  '/v1/maintenance-windows?monitor_id={monitor}',
  ...['contacts', 'escalation-policies', 'maintenance-windows', 'sms-tests', 'api-keys', 'audit-log'].flatMap(
    (list) => [`/v1/${list}`, `/v1/${list}?customer_id={customer}`],
  ),
]

const locationQuestions = ({ probe, monitor, incident }: FleetSubjects) => [
  '/v1/probe-summaries?limit=500',
  `/v1/probes/${probe}/summary`,
  `/v1/probes/${probe}/failing-monitors?limit=10`,
  `/v1/monitors/${monitor}/quorum`,
  `/v1/incidents/${incident}/escalation`,
]

export const benchDashboardQueries = (): Promise<Row[]> => withLargeInstallation(measure)

async function measure(server: DashboardServer): Promise<Row[]> {
  const times = new Map<string, Times>()
  for (const url of questions) times.set(url, await time(server, url))
  const inBrowser = await benchOverview(await server.listen())
  const ofLocations = locationQuestions(await server.growFleet())
  for (const url of [...ofLocations, '/v1/search?q=region']) times.set(url, await time(server, url))
  const listAtSize = await time(server, overviewList)
  const locationsMs = Math.max(...ofLocations.map((url) => times.get(url)?.median ?? Number.NaN))
  const slowestMs = Math.max(...times.values().map(({ p99 }) => p99))
  const listMs = times.get(overviewList)?.median ?? Number.NaN
  return [
    againstGoal('dashboard-queries', slowestMs, goalMs, 'ms', 'at p99'),
    againstGoal(
      'dashboard-locations',
      locationsMs,
      Math.floor(Math.min(listMs, listAtSize.median)),
      'ms',
      'at the median',
    ),
    ...inBrowser,
  ]
}

type Times = { p99: number; median: number }

async function time({ ask }: DashboardServer, url: string): Promise<Times> {
  for (let run = 0; run < warmUps; run++) await ask(url)
  const times: number[] = []
  for (let run = 0; run < runs; run++) times.push(await ask(url))
  const sorted = times.toSorted((a, b) => a - b)
  const p99 = sorted[Math.ceil(runs * 0.99) - 1] ?? Number.NaN
  const median = sorted[runs / 2] ?? Number.NaN
  const shown = (ms: number) => `${ms.toFixed(1).padStart(6)} ms`
  console.error(`  ${shown(p99)}  ${shown(median)} at the median  ${url}`)
  return { p99, median }
}
