/** The surroundings of the flows and what goes wrong with them, as plain data like ../setting.ts. */
import type { EscalationPolicy } from '../../../coordinator/core/escalation.ts'
import type { Recipient } from '../../../coordinator/store/alerts/incident-steps.ts'

export type FlowSetting = {
  /** One machine per coordinator, and how far its wall clock is ahead. */
  machines: { aheadMs: number }[]
  /**
   * How likely a coordinator is to die at a statement, before or after a commit, or while a gateway's
   * answer is on its way.
   */
  crashChance: number
  policy: EscalationPolicy | null
  contacts: ReadonlyMap<string, Recipient[]>
  operatorPhone: string | null
  /** How often, and how soon, somebody acknowledges a page. */
  acknowledging: { chance: number; afterMs: number }
}

/**
 * What a gateway does with a message: accepts it and says so, accepts it but the answer is lost, loses it
 * without an answer, or refuses it.
 */
export type Way = 'accepts' | 'takes_silently' | 'loses' | 'away' | 'refuses'

export type FlowTrouble = { fromMs: number; toMs: number } & (
  | { kind: 'gateway'; gateway: number; way: Way }
  | { kind: 'maintenance' }
)
