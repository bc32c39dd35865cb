/**
 * An outage that nobody can confirm, because no probe has proved its own health. The operator hears of it at
 * once. The customer hears of it too, at the latest when the operator has had time to look, so that no outage
 * ends in silence. Where the trouble is probably ours, the customer is told only that his mail is not being
 * watched.
 */
import { hourMs } from '../../../common/durations.ts'

export type Unconfirmed = {
  opened_ms: number
  /**
   * Since when a quorum of witnesses has seen mail fail, proven or not, and none has seen it pass; null: this
   * is not so.
   */
  witnessed_ms: number | null
  /** The probes that saw it are healthy. It is unconfirmed only because there are too few of them. */
  proven?: boolean
  /** How many mail systems cannot be judged at this moment. */
  unjudged_systems: number
  /** False: the operator has no phone set, or no gateway takes his page. */
  operator_hears: boolean
  /** When the operator first said that he is looking into it. */
  put_off_ms: number | null
}

/** `escalation`: by the policy, as for any outage. `not_watched`: one message to each phone. */
export type CustomerWord = { kind: 'escalation' | 'not_watched'; at_ms: number }

/** If this many mail systems cannot be judged at once, the trouble is probably ours. */
const systemsMin = 5
/**
 * How long the operator's word delays the customer's page, and how long mail may go unwatched before the
 * customer is told.
 */
export const patienceMs = hourMs

/** `waitMs`: how long the operator has before the customer is told. */
export function customerWord(incident: Unconfirmed, waitMs: number): CustomerWord {
  const { opened_ms, witnessed_ms, unjudged_systems, operator_hears, put_off_ms } = incident
  // There is no doubt about a probe for the operator to clear up.
  if (witnessed_ms !== null && incident.proven) return { kind: 'escalation', at_ms: witnessed_ms }
  if (witnessed_ms === null || unjudged_systems >= systemsMin)
    return { kind: 'not_watched', at_ms: opened_ms + patienceMs }
  if (!operator_hears) return { kind: 'escalation', at_ms: witnessed_ms }
  const at_ms = put_off_ms === null ? witnessed_ms + waitMs : Math.max(witnessed_ms, put_off_ms + patienceMs)
  return { kind: 'escalation', at_ms }
}
