/** Text for a probe's abilities, volume and clock. */

import { minuteMs } from '../../../common/durations.ts'
import { disabling, has, ofInbox } from '../../core/fleet/impairments.ts'
import { clockOffsetMsMax } from '../../core/fleet/probe-status.ts'
import { amount } from '../../core/text/numbers.ts'
import type { Probe } from '../api/resources.ts'
import { clockOffset, timeOf } from './time.ts'
import type { Tone } from './verdicts.ts'

export const aboutProbes =
  'Probes run the tests. Two in different regions and networks can confirm each other’s failures.'

/** A drain ends at its time, without an update from the coordinator. */
export const isDrained = ({ drained_until }: Probe, nowMs: number): boolean => timeOf(drained_until) > nowMs

/** The coordinator rejects documents dated outside these limits (common/wire/seal.ts, hub/handshake.ts). */
const clockAheadMsMax = minuteMs
const clockBehindMsMax = 11 * minuteMs

/**
 * A probe whose clock is too far off cannot authenticate, and stays offline until the clock is corrected.
 * That must not look like a probe that is merely switched off.
 */
export function clockText(probe: Pick<Probe, 'state' | 'clock_offset_ms'>): { tone: Tone; text: string } {
  const { state, clock_offset_ms } = probe
  const text = clockOffset(clock_offset_ms)
  if (clock_offset_ms === null) return { tone: 'idle', text }
  const isRefused = -clock_offset_ms > clockAheadMsMax || clock_offset_ms > clockBehindMsMax
  if (state === 'lost' && isRefused)
    return { tone: 'bad', text: `${text}: cannot connect until the clock is corrected` }
  return { tone: Math.abs(clock_offset_ms) > clockOffsetMsMax ? 'warn' : 'good', text }
}

/** Which tests it can run. A probe that reports no abilities is an older one, which runs them all. */
export function abilityText({ abilities, impairments }: Pick<Probe, 'abilities' | 'impairments'>): {
  tone: Tone
  text: string
} {
  const probe = { impairments: impairments.map(({ code }) => code) }
  if (has(probe, ...disabling)) return { tone: 'bad', text: 'no tests' }
  if (has(probe, 'runs_twice')) return { tone: 'bad', text: 'service checks only' }
  if (has(probe, ...ofInbox)) return { tone: 'bad', text: 'only tests that need no reply' }
  if (abilities === null) return { tone: 'good', text: 'all tests' }
  const { return_mail, relay, relay_problem, port_25 } = abilities
  const tests = !return_mail
    ? 'service checks only'
    : relay
      ? `all tests, sends through ${relay}`
      : 'all tests'
  const port = { open: ', port 25 open', blocked: ', port 25 seems blocked', unknown: '' }[port_25]
  if (relay_problem !== null) return { tone: 'bad', text: `${tests}. ${relay_problem}` }
  const cannotSend = return_mail && relay === null && port_25 === 'blocked'
  return cannotSend
    ? { tone: 'warn', text: `service checks only${port}` }
    : { tone: 'good', text: tests + port }
}

/** Empty for a probe that sends and receives by itself. */
export const probeVolumeText = ({ messages_per_day: { relay, return_mailbox } }: Probe): string =>
  [
    ...(relay === null ? [] : [`${amount(relay)} through the relay`]),
    ...(return_mailbox === null ? [] : [`${amount(return_mailbox)} into the return mailbox`]),
  ].join(', ')
