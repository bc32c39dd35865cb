/**
 * `npm run bench [-- --json | --tiny] [row …]`: reports each figure as a ratio to a baseline or peer from the
 * same run. It goes on after a row that cannot run.
 */

import { spawnSync } from 'node:child_process'
import { setTimeout as pause } from 'node:timers/promises'
import { noteFailed, refusesSkips } from '../support/ci-reporter.ts'
import { benchAggregateReports } from './aggregate-reports.ts'
import { benchApply } from './apply.ts'
import { benchAssignments } from './assignments.ts'
import { benchBytesPerResult } from './bytes-per-result.ts'
import { benchConnectionMemory } from './connection-memory.ts'
import { benchDashboardQueries } from './dashboard-queries.ts'
import { benchDecisionToGateway } from './decision-to-gateway.ts'
import { benchDevLoop } from './dev-loop.ts'
import { benchGrowth } from './growth.ts'
import { benchIngest } from './ingest.ts'
import { benchLongOutage } from './long-outage.ts'
import { benchHugeOutage, benchMassOutage, benchProviderOutage } from './mass-outage.ts'
import { benchOnboarding } from './onboarding.ts'
import { benchProbeCpu } from './probe-cpu.ts'
import { benchProbeFootprint } from './probe-footprint.ts'
import { print, type Row } from './report.ts'
import { benchReport } from './report-time.ts'
import { benchReporterCpu } from './reporter-cpu.ts'
import { benchResponderCpu } from './responder-cpu.ts'
import { benchSafetyNet } from './safety-net.ts'
import { benchSendTest } from './send-test.ts'
import { benchServeIdle } from './serve-idle.ts'
import { benchServeMemory } from './serve-memory.ts'
import { serviceBenches } from './services.ts'
import { isTiny } from './size.ts'
import { benchStatusPage } from './status-page.ts'
import { benchSoak } from './unattended/soak.ts'
import { worstDayBenches } from './unattended/worst-day.ts'
import { benchYear } from './unattended/year.ts'
import { benchWorstCustomer } from './worst-customer.ts'

/** Returns the rows, or the reason why they cannot be measured here. */
type Bench = () => Promise<Row | Row[] | string>

const usual: Record<string, Bench> = {
  'probe-cpu-round-trip': benchProbeCpu,
  'probe-footprint': benchProbeFootprint,
  'send-test': benchSendTest,
  'responder-cpu': benchResponderCpu,
  'reporter-cpu': benchReporterCpu,
  orders: benchAssignments,
  apply: benchApply,
  onboarding: benchOnboarding,
  report: benchReport,
  'aggregate-reports': benchAggregateReports,
  growth: benchGrowth,
  'probe-connection-memory': benchConnectionMemory,
  'serve-memory': benchServeMemory,
  'serve-idle': benchServeIdle,
  ingest: benchIngest,
  'bytes-per-result': benchBytesPerResult,
  'dashboard-queries': benchDashboardQueries,
  'decision-to-gateway': benchDecisionToGateway,
  'mass-outage': benchMassOutage,
  'provider-outage': benchProviderOutage,
  'huge-outage': benchHugeOutage,
  'long-outage': benchLongOutage,
  'safety-net': benchSafetyNet,
  'status-page': benchStatusPage,
  'worst-customer': benchWorstCustomer,
  'dev-loop': benchDevLoop,
  ...serviceBenches,
}

/** Each takes from 20 to 90 minutes, mostly waiting for real timers. */
const onlyWhenNamed: Record<string, Bench> = { soak: benchSoak, year: benchYear, ...worstDayBenches }
const benches = { ...usual, ...onlyWhenNamed }

const args = process.argv.slice(2)
const asJson = args.includes('--json')
const flags = args.filter((word) => word.startsWith('--'))
const wanted = args.filter((word) => !word.startsWith('--'))
const unknown = wanted.filter((word) => benches[word] === undefined)
if (unknown.length > 0) {
  console.error(`No row is called ${unknown.join(', ')}; there are ${Object.keys(benches).join(', ')}`)
  process.exit(2)
}
const tinyMinutesMax = 10
const failed: string[] = []
for (const [name, bench] of Object.entries(benches)) {
  if (wanted.length > 0 ? !wanted.includes(name) : name in onlyWhenNamed) continue
  try {
    if (isTiny || wanted.length === 1) await measure(name, bench)
    else measureApart(name)
  } catch (error) {
    console.error(`${name}:`, error)
    failed.push(name)
  }
}
if (failed.length === 0) process.exit(0)
noteFailed([...flags, ...failed])
console.error(`These rows could not run: ${failed.join(', ')}`)
process.exit(1)

async function measure(name: string, bench: Bench): Promise<void> {
  const startedMs = performance.now()
  const found = await (isTiny ? Promise.race([bench(), giveUp()]) : bench())
  if (typeof found === 'string' && refusesSkips) throw new Error(found)
  if (typeof found === 'string') console.error(`${name}: skipped: ${found}`)
  else if (isTiny) console.log(`${name}: ran in ${Math.round((performance.now() - startedMs) / 1000)} s`)
  else print([found].flat(), asJson)
}

/** In its own process, so that no row pays for the heap or the timers that an earlier one has left. */
function measureApart(name: string): void {
  const { status, signal } = spawnSync(process.execPath, [import.meta.filename, ...flags, name], {
    stdio: 'inherit',
  })
  if (status !== 0) throw new Error(`its process ended with ${signal ?? `exit status ${status}`}`)
}

/** So that a row that hangs is named, and the others still run. */
async function giveUp(): Promise<never> {
  await pause(tinyMinutesMax * 60_000)
  throw new Error(`no end after ${tinyMinutesMax} minutes`)
}
