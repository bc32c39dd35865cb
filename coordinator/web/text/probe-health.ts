/** Text for a probe's setup and volume. Its problems come worded from the coordinator. */

import { builtInProbeId } from '../../core/operations/built-in.ts'
import { amount } from '../../core/text/numbers.ts'
import type { Probe } from '../api/resources.ts'
import { timeOf } from './time.ts'

export const aboutProbes =
  'A probe runs the tests from its location. Two at different locations can confirm each other’s failures.'

/** A drain ends at its time, without an update from the coordinator. */
export const isDrained = ({ drained_until }: Probe, nowMs: number): boolean => timeOf(drained_until) > nowMs

export function setupText({ return_mail, relay }: NonNullable<Probe['abilities']>): string {
  if (!return_mail) return 'service checks only'
  return relay ? `all tests, sends through ${relay}` : 'all tests'
}

/** Empty for a probe that sends and receives by itself. */
export const probeVolumeText = ({ messages_per_day: { relay, return_mailbox } }: Probe): string =>
  [
    ...(relay === null ? [] : [`${amount(relay)} through the relay`]),
    ...(return_mailbox === null ? [] : [`${amount(return_mailbox)} into the return mailbox`]),
  ].join(', ')

export function retirementText({ id, state }: Pick<Probe, 'id' | 'state'>): string {
  if (id === builtInProbeId)
    return 'The built-in probe never starts again, so only other hosts run tests. Its results are kept.'
  const forGood = 'A retired probe can never connect again. Its results are kept.'
  return state === 'pending'
    ? forGood
    : `${forGood} To move it to another host, use “Replace host” instead. Then no responder needs an update.`
}
