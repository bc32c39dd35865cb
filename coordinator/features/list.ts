/** The side features. No alert depends on them. */

import { aggregateReports } from './aggregate-reports/feature.ts'
import { configuration } from './configuration/feature.ts'
import type { Feature } from './feature.ts'
import { imports } from './imports/feature.ts'
import { monitorMetrics } from './monitor-metrics/feature.ts'
import { monthlyReports } from './monthly-reports/feature.ts'
import { registrations } from './registrations/feature.ts'
import { statusPages } from './status-pages/feature.ts'

export const features: readonly Feature[] = [
  configuration,
  imports,
  statusPages,
  monitorMetrics,
  monthlyReports,
  registrations,
  aggregateReports,
]
