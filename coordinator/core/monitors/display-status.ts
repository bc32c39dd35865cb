/** How a monitor is shown to people, which is not always what was decided about it. */
import type { MonitorStatus } from '../evaluation/evidence.ts'

/**
 * `maintenance`: announced, whatever the decision. `recovering`: mail is back, and only the all-clear is
 * still to come.
 */
export type DisplayStatus = MonitorStatus | 'recovering' | 'maintenance' | 'paused'

/** Worst first: what needs a person's attention is on top. */
export const statuses = [
  'down',
  'unconfirmed',
  'suspected',
  'partial',
  'recovering',
  'slow',
  'maintenance',
  'pending',
  'paused',
  'up',
] as const satisfies readonly DisplayStatus[]
