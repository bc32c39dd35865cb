/** What a user is told about the sending limits that a monitor shares (allowances.ts). */
import { several } from '../../text/numbers.ts'
import type { SettingWarning } from '../setting-warnings.ts'
import { type Allowance, type Holder, perDayUnder, periodUnder, type Sender } from './allowances.ts'
import { count, dayS, fittingPeriodS, interval } from './volume.ts'

/** With a longer interval, a monitor is of little use. */
export const usefulPeriodSMax = 3600

export const holderNames: Record<Holder['kind'], string> = {
  mailbox: 'its mailbox',
  probe_account: "a probe's mail account",
  relay_cap: "a probe's cap on relayed messages",
  forward_mailbox: 'the forward mailbox',
}

const excessCodes: Record<Holder['kind'], SettingWarning['code']> = {
  mailbox: 'mailbox_quota',
  probe_account: 'probe_quota',
  relay_cap: 'relay_cap',
  forward_mailbox: 'probe_quota',
}

type Slowed = Pick<Sender, 'period_s' | 'wanted_period_s' | 'slowed_by'>

export function slowedWarning({ period_s, wanted_period_s, slowed_by }: Slowed): SettingWarning[] {
  if (slowed_by === null || wanted_period_s === null) return []
  const cause = `The sending limit of ${holderNames[slowed_by.kind]}`
  const effect = `an interval of ${interval(period_s)} instead of ${interval(wanted_period_s)}`
  const text =
    period_s > usefulPeriodSMax
      ? `${cause} has no room for this monitor, which gets ${effect}. It needs a higher limit.`
      : `${cause} gives this monitor ${effect}.`
  return [{ code: 'slowed', text, period_s: null }]
}

/** The limits that `own` exceeds all the same, and what it does to monitors that are not `saved` with it. */
export function sharingWarnings(
  own: Sender,
  allowances: readonly Allowance[],
  saved: ReadonlySet<string>,
): SettingWarning[] {
  const used = allowances.filter(({ claims }) => claims.some(({ sender }) => sender.id === own.id))
  const exceeded = used.filter((one) => Math.floor(perDayUnder(one)) > one.quota.per_day)
  const byCode = Map.groupBy(exceeded, ({ holder }) => excessCodes[holder.kind])
  return [
    ...[...byCode.values()].flatMap((alike) => alike.slice(0, 1).map((one) => excessWarning(own, one))),
    ...slowsOthers(own, used, saved),
  ]
}

/** A customer learns nothing about the number or the mail of other customers' monitors. */
const isOwn = ({ customer_id }: Sender, { claims }: Allowance): boolean =>
  claims.every(({ sender }) => sender.customer_id === customer_id)

function excessWarning(own: Sender, allowance: Allowance): SettingWarning {
  const { holder, quota, claims, floor_s } = allowance
  const total = perDayUnder(allowance)
  const rounds = claims.find(({ sender }) => sender.id === own.id)?.per_round ?? 0
  const ofOthers = perDayUnder({ claims: claims.filter(({ sender }) => sender.id !== own.id), floor_s })
  const scheduled = (rounds * dayS) / own.period_s
  const period_s = fittingPeriodS(quota, own.period_s, scheduled, total - scheduled)
  const share = ofOthers > 0 ? `, ${count(ofOthers)} of them for other monitors` : ''
  const remedy =
    period_s === null || own.wanted_period_s !== null
      ? 'This monitor does not fit: it needs an account with a higher limit, or the others longer intervals.'
      : `An interval of ${interval(period_s)} or longer fits.`
  const demanded = isOwn(own, allowance) ? `${count(total)} messages a day${share}` : 'more'
  const demand = `${holderNames[holder.kind]} would have to take ${demanded}`
  return {
    code: excessCodes[holder.kind],
    text: `${quota.rule}, but ${demand}. ${remedy}`,
    period_s: own.wanted_period_s === null ? period_s : null,
  }
}

function slowsOthers(own: Sender, used: readonly Allowance[], saved: ReadonlySet<string>): SettingWarning[] {
  const [worst] = used
    .map((allowance) => ({
      ...allowance,
      periodsS: allowance.claims.flatMap((claim) => {
        const periodS = periodUnder(claim, allowance.floor_s)
        return periodS > claim.sender.period_s && !saved.has(claim.sender.id) ? periodS : []
      }),
    }))
    .toSorted((a, b) => b.periodsS.length - a.periodsS.length)
  if (worst === undefined || worst.periodsS.length === 0) return []
  const longestS = worst.periodsS.reduce((a, b) => Math.max(a, b))
  const others = isOwn(own, worst) ? several(worst.periodsS.length, 'other monitor') : 'other monitors'
  const text =
    `This monitor shares the sending limit of ${holderNames[worst.holder.kind]}, and slows ` +
    `${others} to an interval of ${interval(longestS)}.`
  return [{ code: 'slows_others', text, period_s: null }]
}
