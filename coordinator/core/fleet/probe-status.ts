/** The values of a probe's health, which core/fleet/probe-checks/status.ts chooses among. */

/** Worst first. */
export const probeStatuses = [
  'offline',
  'faulty',
  'degraded',
  'pending',
  'drained',
  'healthy',
  'retired',
] as const
export type ProbeStatus = (typeof probeStatuses)[number]

export const isUnwell = (status: ProbeStatus): boolean => ['offline', 'faulty', 'degraded'].includes(status)
