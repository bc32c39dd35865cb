/** The wizard's answers, and what a reload leaves of them. Pure. */
import type { Stack } from '../../../core/monitors/discovery/stacks.ts'
import type { Monitor, Proposal } from '../../api/resources.ts'
import type { Values } from '../../forms/values.ts'
import { type QuestionName, questionNames } from './order.ts'
import { addressesOf, type Selection } from './selection.ts'

/** Who is alerted, as far as it is chosen or typed. `secrets` has the secret fields of `destination`. */
export type Alerting = {
  chosen?: string
  name?: unknown
  destination?: Values | undefined
  secrets?: Values
  /** What a reload has taken from `secrets`: a topic that Mailscout had proposed, or something typed. */
  lost?: 'topic' | 'secret' | undefined
}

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

export const proposedTopics = 'https://ntfy.sh/mailscout-'

function lostOf({ secrets = {}, lost }: Alerting): Alerting['lost'] {
  if (Object.keys(secrets).length === 0) return lost
  return Object.values(secrets).every((one) => String(one).startsWith(proposedTopics)) ? 'topic' : 'secret'
}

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
    alerting: { ...alerting, secrets: {}, lost: lostOf(alerting) },
    reached: isSecretLost ? reached.filter(isUpToSecret) : reached,
    isSecretLost,
  }
}

/** The answers of an earlier visit may name a test address that a monitor has taken since. */
export const resumed = (
  stored: Answers,
  first: Answers,
  monitors: readonly Pick<Monitor, 'target'>[],
): Answers =>
  addressesOf(monitors).has(stored.typed.testAddress.toLowerCase())
    ? { ...stored, typed: { ...stored.typed, testAddress: first.typed.testAddress } }
    : stored

/** `asked` is from the URL, which may be ahead of the answers. */
export const questionShown = ({ reached, isSecretLost, secretAt }: Answers, asked: string | undefined) =>
  reached.find((one) => one === asked) ?? (asked && isSecretLost ? secretAt : undefined) ?? 'servers'
