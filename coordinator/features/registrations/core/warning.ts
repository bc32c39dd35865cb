/** A registered domain expires or is on hold. A hold is a warning of its own, so that it is sent as news. */

import type { Condition, Kind } from '../../../core/warnings/kind.ts'
import type { Dependency, Registration } from './registration.ts'
import { type Answer, isProblem, isUrgent, stateOf } from './registration.ts'
import { type Answered, briefOf, detailOf, fixOf, impactOf } from './text.ts'

declare module '../../../core/warnings/evidence.ts' {
  interface MonitorEvidence {
    /** The registered domains that its mail depends on. */
    registrations?: readonly (Registration & Dependency)[]
  }
}

/** `servers` has the key, so that a team hears once of a domain that many of its customers depend on. */
type Facts = Answered & { servers: string[] }

const isHeld = ({ holds }: Answer): boolean => holds.length > 0
const withoutHolds = (answer: Answer): Answer => ({ ...answer, holds: [] })

function conditionOf(registration: Answered, isSevere: boolean): Condition<Facts> {
  const { name, is_own, answer } = registration
  // The mild warning of a domain that depends on it must not stand in for its owner's.
  const key = `${name} ${isHeld(answer) ? 'hold' : 'expiry'} ${is_own ? 'own' : 'other'}`
  const facts = { ...registration, servers: [key] }
  return { key, urgency: isSevere ? 'high' : 'normal', since_ms: answer.at_ms, facts }
}

export const domainRegistration: Kind<Facts> = {
  title: 'Domain registration',
  observe: ({ registrations = [] }, open = []) =>
    registrations.flatMap(({ name, is_own, answer, failure }) => {
      if (answer === null || failure !== null || !isProblem(answer, is_own)) return []
      // Somebody else's domain may only have a backup MX.
      const worst = conditionOf({ name, is_own, answer }, is_own && isUrgent(answer))
      const expiry = withoutHolds(answer)
      const wasExpiring = open.some((facts) => facts.name === name && !isHeld(facts.answer))
      return isHeld(answer) && wasExpiring && isProblem(expiry, is_own)
        ? [worst, conditionOf({ name, is_own, answer: expiry }, false)]
        : [worst]
    }),
  isOver(facts, { registrations = [] }) {
    const current = registrations.find(({ name }) => name === facts.name)
    if (current === undefined) return true
    const { answer, failure } = current
    if (answer === null || failure !== null) return false
    // A registry may add a year to a domain that is suspended for not being renewed.
    return !isHeld(answer) && (isHeld(facts.answer) || stateOf(answer) !== 'unknown')
  },
  describe: (facts) => `The domain ${detailOf(facts)} ${impactOf(facts)} ${fixOf(facts)}`,
  brief: briefOf,
  spansMonitors: true,
  serversOf: ({ servers }) => servers,
  isSevere: (urgency) => urgency !== 'normal',
}
