/** What an outgoing monitor takes from its sending service's quota, and a budget that suits a small plan. */
import { budgetMin } from './budget.ts'
import { quotasOf } from './providers.ts'
import { type SendingService, sendingServiceAt } from './sending-services.ts'
import { count, dayS } from './volume.ts'

export type SendingUse = {
  period_s: number
  open_period_s: number
  vantages: number
  daily_budget: number | null
  target: { address?: string | undefined; host?: string | undefined }
}

const monthDays = 31
/** Assumed for an unknown server. */
const smallPlanPerDay = 100
/** The rest is left for real mail, even on a day with an incident. */
const proposedShare = 0.5

const scheduledPerDay = ({ vantages, period_s }: SendingUse): number => (dayS * vantages) / period_s

/** Without a budget, tests at the incident interval come on top of the scheduled ones. */
const incidentPerDay = (use: SendingUse): number =>
  use.daily_budget ?? Math.ceil(scheduledPerDay(use) + (dayS * use.vantages) / use.open_period_s)

const allowedPerDay = ({
  per_day = Number.POSITIVE_INFINITY,
  per_month = Number.POSITIVE_INFINITY,
}: SendingService): number => Math.min(per_day, per_month / monthDays)

/** Logins do not tell accounts apart, so a customer is taken to have one at each service. */
const takenByOthers = (service: SendingService, others: readonly SendingUse[]): number =>
  others
    .filter(({ target }) => sendingServiceAt(target.host) === service)
    .reduce((sum, other) => sum + incidentPerDay(other), 0)

/** `others`: the customer's other outgoing monitors. */
export function proposedBudget(host: string | undefined, others: readonly SendingUse[]): number {
  const service = sendingServiceAt(host)
  if (service === undefined) return smallPlanPerDay * proposedShare
  const room = allowedPerDay(service) * proposedShare - takenByOthers(service, others)
  return Math.max(budgetMin(1), Math.floor(room))
}

export function sendingFigures(use: SendingUse, others: readonly SendingUse[]) {
  const service = sendingServiceAt(use.target.host)
  return {
    per_day: Math.ceil(scheduledPerDay(use)),
    per_month: Math.ceil(scheduledPerDay(use) * monthDays),
    incident_per_day: incidentPerDay(use),
    incident_per_month: incidentPerDay(use) * monthDays,
    quota: service ? ruleOf(service) : null,
    proposed_budget: proposedBudget(use.target.host, others),
  }
}

function ruleOf({ plan, per_day, per_month }: SendingService): string {
  const limits = [
    per_day && `${count(per_day)} messages a day`,
    per_month && `${count(per_month)} messages a month`,
  ]
  return `${plan} allows ${limits.filter(Boolean).join(' and ')}.`
}

/** Why the monitor could stop the customer's real mail, if it could. */
export function sendingRisk(use: SendingUse, others: readonly SendingUse[]): string | undefined {
  const { address = '', host } = use.target
  const service = sendingServiceAt(host)
  const { per_day, per_month, incident_per_day, quota, proposed_budget } = sendingFigures(use, others)
  const demand =
    `This monitor sends ${count(per_day)} messages a day (${count(per_month)} a month), and ` +
    `${count(incident_per_day)} a day in an incident`
  if (service === undefined) {
    // The limits of mailbox providers have their own warning.
    const isUnknown = host !== undefined && quotasOf({ address, hosts: [host] }).length === 0
    return isUnknown && use.daily_budget === null && incident_per_day > smallPlanPerDay
      ? `${demand}. If the server has a quota, set a daily budget, or tests may stop your real mail.`
      : undefined
  }
  const taken = takenByOthers(service, others)
  if (incident_per_day + taken < allowedPerDay(service)) return undefined
  const share = taken > 0 ? `, besides ${count(taken)} a day for other monitors` : ''
  const remedy =
    proposed_budget + taken < allowedPerDay(service)
      ? `set a daily budget of ${proposed_budget}`
      : 'use fewer monitors there, or give all of them small daily budgets'
  return `${quota} ${demand}${share}. That can stop your real mail. Unless your plan is larger, ${remedy}.`
}
