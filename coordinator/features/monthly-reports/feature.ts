/** A customer's monthly report, and usage for billing. Every format comes from the JSON of flow/build.ts. */
import type { Feature } from '../feature.ts'
import { registerMailPreview } from './api/mail-preview.ts'
import { registerMonthlyReports } from './api/monthly-reports.ts'
import { reportMailQueue, reportScheduleQueue } from './flow/queues.ts'

export const monthlyReports: Feature = {
  routes: [registerMailPreview],
  heavyRoutes: [registerMonthlyReports],
  queues: [reportScheduleQueue, reportMailQueue],
}
