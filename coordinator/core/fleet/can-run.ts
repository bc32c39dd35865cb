/** Which tests a probe can run now, by how it is set up and what is wrong with it (impairments.ts). */
import { sendsMail } from '../../../common/monitor-types/kinds.ts'
import { usesInbox, usesPort25, usesRelay } from '../../../common/monitor-types/peer-steps.ts'
import type { TestPlan } from '../../../common/wire/assignment.ts'
import type { Abilities } from '../../../common/wire/results.ts'
import { disabling, has, type Impaired, type Impairment, ofInbox } from './impairments.ts'

type KnownAbilities = Pick<Abilities, 'return_mail' | 'relay' | 'port_25'>
/** `abilities` are unknown until the probe's first health report. */
export type Fitness = Impaired & { abilities?: KnownAbilities | null }
export type Test = Pick<TestPlan, 'kind' | 'target'>

export const runsNothing = (probe: Impaired): boolean => has(probe, ...disabling)

/** Includes the probe's own guess from servers that time out, which steers placement but is no fault. */
export const lacksPort25 = (probe: Impaired & { abilities?: { port_25: string } | null }): boolean =>
  has(probe, 'port_25_blocked') || probe.abilities?.port_25 === 'blocked'

const needsPort25 = ({ abilities }: Fitness, test: Test): boolean =>
  usesPort25(test, Boolean(abilities?.relay))

/** An account for test messages would let it run this test. */
export const needsMailAccount = (probe: Fitness, test: Test): boolean =>
  sendsMail(test.kind) &&
  (probe.abilities?.return_mail === false || (lacksPort25(probe) && needsPort25(probe, test)))

/** What keeps it from this test. */
export function obstaclesTo(probe: Fitness, test: Test): Impairment[] {
  const relevant: Impairment[] = [...disabling]
  // Each copy takes some of the other's mail.
  if (sendsMail(test.kind)) relevant.push('runs_twice')
  if (usesInbox(test)) relevant.push(...ofInbox)
  if (usesRelay(test, Boolean(probe.abilities?.relay))) relevant.push('relay_failing')
  if (needsPort25(probe, test)) relevant.push('port_25_blocked')
  return relevant.filter((code) => has(probe, code))
}

/** `no`: it is not set up for such tests. `unlikely`: it is, but something that they need seems broken. */
export function canRun(probe: Fitness, test: Test): 'yes' | 'unlikely' | 'no' {
  if (sendsMail(test.kind) && probe.abilities?.return_mail === false) return 'no'
  const isHindered = obstaclesTo(probe, test).length > 0 || (lacksPort25(probe) && needsPort25(probe, test))
  return isHindered ? 'unlikely' : 'yes'
}

/** Unlikely probes are used if there are no others: a wrong diagnosis must not leave a monitor untested. */
export function ableToRun<T extends Fitness>(probes: readonly T[], test: Test): T[] {
  const those = (answer: string) => probes.filter((probe) => canRun(probe, test) === answer)
  const able = those('yes')
  return able.length > 0 ? able : those('unlikely')
}
