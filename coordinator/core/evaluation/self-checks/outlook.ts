/** Fills in the table for a probe as it is now: what table.ts would find if a test failed at this moment. */
import type { TestPlan } from '../../../../common/wire/assignment.ts'
import type { PeerChecks } from '../../../../common/wire/peers.ts'
import { certainImpairments, type Impairment } from '../../fleet/impairments.ts'
import {
  assumedSteps,
  type ProbeStep,
  type StepSource,
  type StepState,
  stepsBrokenBy,
  stepsOfPlan,
} from './steps.ts'

export type ProbeOutlook = {
  impairments: readonly Impairment[]
  has_relay: boolean
  fails_widely?: boolean
  peer_checks: Pick<PeerChecks, 'port_25' | 'inbox'> | null | undefined
  /** A reference server answers it, or its tests of other domains are frequent enough to show any step. */
  other_source: 'reference' | 'pass_elsewhere' | null
}

function currentStateOf(step: ProbeStep, probe: ProbeOutlook): StepState {
  const { impairments, has_relay, peer_checks, other_source } = probe
  const faults = impairments.filter((code) => stepsBrokenBy[code].includes(step))
  const peers = step === 'port_25' || step === 'inbox' ? peer_checks?.[step] : null
  const works = (source: StepSource): StepState => ({ step, state: 'works', source })
  if (peers === 'passed' && !faults.some((code) => certainImpairments.includes(code))) return works('peer')
  if (faults.length > 0) return { step, state: 'broken', source: 'impairment' }
  if (assumedSteps.includes(step)) return works('none')
  if (step === 'forward_mailbox' || (step === 'inbox' && has_relay)) return works('control_message')
  if (step === 'mailbox' || step === 'tls') return works('answer')
  if (step === 'resolving' || step === 'port') return works('control_lookup')
  const isOnlyRelayed = has_relay && step === 'port_25'
  if (other_source !== null && !isOnlyRelayed && (other_source === 'reference' || peers !== 'stopped'))
    return works(other_source)
  if (peers === 'stopped') return { step, state: 'broken', source: 'peer' }
  return { step, state: 'unknown', source: peers ? 'peer' : 'none' }
}

export const expectedSteps = (plan: Pick<TestPlan, 'kind' | 'target'>, probe: ProbeOutlook): StepState[] =>
  stepsOfPlan(plan, probe.has_relay).map((step, index, { length }) =>
    probe.fails_widely && index === length - 1
      ? { step, state: 'broken', source: 'contradiction' }
      : currentStateOf(step, probe),
  )
