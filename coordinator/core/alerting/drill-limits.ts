/** Why a drill may not start. It wakes people, costs money and goes to addresses that anybody can enter. */

import { dayMs, utcMinute } from '../../../common/durations.ts'
import type { ErrorCode } from '../../../common/errors.ts'
import { type ChannelKind, channelNames } from '../notifications/channels.ts'
import { type Drill, statusOfDrill } from './drill.ts'

/** The daily limits are per owner. `destinations` counts each step's anew. */
export const drillLimits = { perDay: 10, callsPerDay: 20, destinations: 100, lengthMs: dayMs }

export type CountedDrill = Drill & { escalation_policy_id: string; sms: number; calls: number }

export type DrillRefusal = { code: ErrorCode; message: string; again_ms?: number }

type Facts = {
  /** The owner's drills that run or began within a day, newest first. */
  earlier: readonly CountedDrill[]
  /** Of each planned message. */
  channels: readonly ChannelKind[]
  /** Those whose gateway or account has not been set up. */
  unusable: readonly ChannelKind[]
  is_suspended: boolean
  /** Null for the team, which has no service level. */
  sms_left: number | null
}

export function drillRefusal(drill: CountedDrill, facts: Facts): DrillRefusal | null {
  const { earlier, channels, unusable, sms_left } = facts
  const nowMs = drill.started_ms
  if (facts.is_suspended)
    return { code: 'CONFLICT', message: 'The customer is suspended, so nobody is alerted' }
  const running = earlier.filter((one) => statusOfDrill(one, nowMs) === 'running')
  if (running.some((one) => one.escalation_policy_id === drill.escalation_policy_id))
    return { code: 'CONFLICT', message: 'A drill of this policy is running: stop it, or wait for its end' }
  if (channels.length === 0)
    return {
      code: 'CONFLICT',
      message: 'This policy would alert nobody now: check its contacts, and who is on call',
    }
  if (channels.every((channel) => unusable.includes(channel))) {
    const names = [...new Set(channels)].map((channel) => channelNames[channel]).join(' or ')
    return { code: 'CONFLICT', message: `This policy would reach nobody: alerts by ${names} are not set up` }
  }
  const today = earlier.filter(({ started_ms }) => started_ms > nowMs - dayMs)
  const oldest = today[drillLimits.perDay - 1]
  if (oldest !== undefined) return tooOften(`${drillLimits.perDay} drills`, oldest)
  if (drill.calls > drillLimits.callsPerDay)
    return {
      code: 'CONFLICT',
      message: `It would take ${drill.calls} calls, and drills may make ${drillLimits.callsPerDay} a day`,
    }
  const tooMany = today.find(
    (_, index) => sum([drill, ...today.slice(0, index + 1)], 'calls') > drillLimits.callsPerDay,
  )
  if (tooMany !== undefined) return tooOften(`${drillLimits.callsPerDay} calls for drills`, tooMany)
  const smsLeft = Math.max(0, (sms_left ?? Number.POSITIVE_INFINITY) - sum(running, 'sms'))
  if (drill.sms <= smsLeft) return null
  return {
    code: 'SERVICE_LEVEL_EXCEEDED',
    message:
      `It would take ${drill.sms} SMS, and the service level has ${smsLeft} left for today. ` +
      'Alerts are still sent',
  }
}

/** Edits and handovers change who is due while a drill runs, but not what it may cost. */
export function isBeyondPlan(
  channel: ChannelKind,
  use: { sms: number; calls: number; used: number },
): boolean {
  const planned: Partial<Record<ChannelKind, number>> = { sms: use.sms, voice: use.calls }
  return use.used >= (planned[channel] ?? drillLimits.destinations)
}

const sum = (drills: readonly CountedDrill[], key: 'sms' | 'calls'): number =>
  drills.reduce((total, drill) => total + drill[key], 0)

function tooOften(what: string, { started_ms }: Drill): DrillRefusal {
  const again_ms = started_ms + dayMs
  return {
    code: 'RATE_LIMITED',
    message: `The limit is ${what} in 24 hours: try again at ${utcMinute(again_ms)}`,
    again_ms,
  }
}
