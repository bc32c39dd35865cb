/** Every benchmark, by the name of its row. */
import { benchAddedProbe } from './added-probe.ts'
import { benchAggregateReports } from './aggregate-reports.ts'
import { benchApply } from './apply.ts'
import { benchAssignments } from './assignments.ts'
import { benchBytesPerResult } from './bytes-per-result.ts'
import { benchConnectionMemory } from './connection-memory.ts'
import { benchDashboardQueries } from './dashboard-queries.ts'
import { benchDecisionToGateway } from './decision-to-gateway.ts'
import { benchDevLoop } from './dev-loop.ts'
import { benchErasure } from './erasure.ts'
import { benchGrowth } from './growth.ts'
import { benchIngest } from './ingest.ts'
import { benchHugeOutage, benchMassOutage, benchProviderOutage } from './mass-outage.ts'
import { benchOnboarding } from './onboarding.ts'
import { benchProbeCpu } from './probe-cpu.ts'
import { benchProbeFootprint } from './probe-footprint.ts'
import type { Row } from './report.ts'
import { benchReport } from './report-time.ts'
import { benchReporterCpu } from './reporter-cpu.ts'
import { benchResponderCpu } from './responder-cpu.ts'
import { benchSafetyNet } from './safety-net.ts'
import { benchSendTest } from './send-test.ts'
import { benchServeIdle } from './serve-idle.ts'
import { benchServeMemory } from './serve-memory.ts'
import { serviceBenches } from './services.ts'
import { benchStatusPage } from './status-page.ts'
import { benchTwoCoordinators } from './two-coordinators.ts'
import { benchKnowSooner } from './unattended/know-sooner.ts'
import { benchSoak } from './unattended/soak.ts'
import { worstDayBenches } from './unattended/worst-day.ts'
import { benchYear } from './unattended/year.ts'
import { benchCheckoutWaits, benchWaits } from './waits/waits.ts'
import { benchWorstCustomer } from './worst-customer.ts'

/** Returns the rows, or the reason why they cannot be measured here. */
type Bench = () => Promise<Row | Row[] | string>

export const usual: Record<string, Bench> = {
  'probe-cpu-round-trip': benchProbeCpu,
  'probe-footprint': benchProbeFootprint,
  'send-test': benchSendTest,
  'responder-cpu': benchResponderCpu,
  'reporter-cpu': benchReporterCpu,
  orders: benchAssignments,
  apply: benchApply,
  erasure: benchErasure,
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
  'two-coordinators': benchTwoCoordinators,
  'added-probe': benchAddedProbe,
  'safety-net': benchSafetyNet,
  'status-page': benchStatusPage,
  'worst-customer': benchWorstCustomer,
  'dev-loop': benchDevLoop,
  waits: benchWaits,
  'waits-checkout': benchCheckoutWaits,
  ...serviceBenches,
}

/** Each takes from 15 to 90 minutes, mostly waiting for real timers. */
export const onlyWhenNamed: Record<string, Bench> = {
  soak: benchSoak,
  year: benchYear,
  'know-sooner': benchKnowSooner,
  ...worstDayBenches,
}
export const benches = { ...usual, ...onlyWhenNamed }
