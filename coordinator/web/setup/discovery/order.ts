/** Which questions the wizard asks about a domain, and in which order. Pure. */
import { recommendedTest, type Stack } from '../../../core/monitors/discovery/stacks.ts'
import type { Proposal } from '../../api/resources.ts'
import { lacksAccount } from './selection.ts'

export const questionNames = [
  'servers',
  'stack',
  'delivery',
  'account',
  'forward-mailbox',
  'address',
  'alerts',
] as const
export type QuestionName = (typeof questionNames)[number]

export type Situation = {
  /** The delivery tests that can be chosen. */
  deliveries: readonly Proposal[]
  /** Whether the greetings have shown who manages the server. */
  knowsStack: boolean
  delivery: Proposal | undefined
}

export function isAsked(name: QuestionName, { deliveries, knowsStack, delivery }: Situation): boolean {
  switch (name) {
    case 'stack':
      return !knowsStack && deliveries.length > 0
    case 'account':
      return delivery !== undefined && lacksAccount(delivery)
    case 'forward-mailbox':
      return delivery?.needs.includes('forward_mailbox') ?? false
    case 'address':
      return delivery !== undefined
    default:
      return true
  }
}

export const questionAfter = (name: QuestionName, situation: Situation): QuestionName =>
  questionNames.slice(questionNames.indexOf(name) + 1).find((one) => isAsked(one, situation)) ?? 'alerts'

export const questionBefore = (name: QuestionName, situation: Situation): QuestionName | undefined =>
  questionNames.slice(0, questionNames.indexOf(name)).findLast((one) => isAsked(one, situation))

/** A forward lasts on every server, so it is the answer for a user who does not know either. */
export const recommendedOn = (stack: Stack | null): 'forward' | 'roundtrip' =>
  stack === null ? 'forward' : recommendedTest(stack)
