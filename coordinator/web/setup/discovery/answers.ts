/** The wizard's answers, and what a reload leaves of them. Pure. */
import type { Stack } from '../../../core/monitors/discovery/stacks.ts'
import type { Proposal } from '../../api/resources.ts'
import type { Values } from '../../forms/values.ts'
import { type QuestionName, questionNames } from './order.ts'
import type { Selection } from './selection.ts'

/** Who is alerted, as far as it is chosen or typed. `secrets` has the secret fields of `destination`. */
export type Alerting = { chosen?: string; name?: unknown; destination?: Values | undefined; secrets?: Values }

export type Answers = {
  /** Only the user's own ticks are kept, so that a renewed discovery preselects what works by then. */
  ticks: Record<string, boolean>
  typed: Omit<Selection, 'ticked'>
  stack: Stack | null
  role?: Proposal['role'] | 'none'
  alerting: Alerting
  reached: readonly QuestionName[]
  /** The first question at which a secret was typed. */
  secretAt?: QuestionName | undefined
  /** That secret is gone, and has not been asked for again. */
  isSecretLost?: boolean
}

export const hasSecret = ({ password, oauth }: Partial<Selection>): boolean =>
  Boolean(password || oauth?.client_secret)

/** What the browser may store. The wizard then goes on at the question that asks for the missing secret. */
export function withoutSecrets(answers: Answers): Answers {
  const { typed, alerting, reached, secretAt = 'servers' } = answers
  const isSecretLost = hasSecret(typed) || answers.isSecretLost === true
  const isUpToSecret = (name: QuestionName) => questionNames.indexOf(name) <= questionNames.indexOf(secretAt)
  return {
    ...answers,
    typed: {
      ...typed,
      password: '',
      ...(typed.oauth && { oauth: { ...typed.oauth, client_secret: '' } }),
      // A certificate's file may hold its key too.
      ...(typed.ca?.includes('PRIVATE KEY') && { ca: '' }),
    },
    alerting: { ...alerting, secrets: {} },
    reached: isSecretLost ? reached.filter(isUpToSecret) : reached,
    isSecretLost,
  }
}

/** `asked` is from the URL, which may be ahead of the answers. */
export const questionShown = ({ reached, isSecretLost, secretAt }: Answers, asked: string | undefined) =>
  reached.find((one) => one === asked) ?? (asked && isSecretLost ? secretAt : undefined) ?? 'servers'
