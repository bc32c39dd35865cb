/** The status shown to users, which can differ from the evaluated status. */
import type { MonitorStatus } from '../evaluation/evidence.ts'

/** `maintenance` overrides the evaluated status. */
export type DisplayStatus = MonitorStatus | 'maintenance' | 'paused'

/** Worst first. */
export const statuses = [
  'down',
  'unconfirmed',
  'suspected',
  'partial',
  'slow',
  'maintenance',
  'pending',
  'paused',
  'up',
] as const satisfies readonly DisplayStatus[]

/** Not all is well, but no outage is confirmed. */
export const isInDoubt = ({ decision }: { decision: string }): boolean =>
  ['suspected', 'partial', 'unconfirmed'].includes(decision)
