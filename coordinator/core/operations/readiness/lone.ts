import { builtInProbeId } from '../built-in.ts'
import type { ReadinessFacts } from './facts.ts'

/**
 * Whether somebody monitors only their own mail, from the host of `mailscout serve`. They have no API key,
 * so their steps lead to the dashboard, and they are not urged to run more hosts.
 */
export const isLone = ({ has_one_customer, built_in, probes }: ReadinessFacts): boolean =>
  has_one_customer && built_in !== null && probes.every(({ id }) => id === builtInProbeId)
