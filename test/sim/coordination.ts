/** The interface between the simulated world and its coordinator. */

import type { TestPlan } from '../../common/wire/assignment.ts'
import type { EvaluationEffect, MonitorRules, VoteView } from '../../coordinator/core/evaluation/evidence.ts'
import type { GivenJob } from '../../coordinator/core/ingest/admission.ts'
import type { Events } from './events.ts'
import type { SpoolRecord } from './journal.ts'
import type { StatedEnd } from './notifications.ts'
import type { SimProbe } from './probe.ts'

export type SimJob = GivenJob & {
  probeId: string
  givenMs: number
  expiresMs: number
  sent: boolean
}

/** `sealedAtMs`: when the batch was sent, by the probe's clock. */
export type SimBatch = { records: readonly SpoolRecord[]; sealedAtMs: number }

export type Surroundings = {
  events: Events
  probes: readonly SimProbe[]
  plan: TestPlan
  rules: MonitorRules
  customerId: string
  epochMs: number
  busy: boolean
  withoutReferences?: boolean
  lostProbe?: string | undefined
  /** When the coordinator last had contact with the probe. */
  lastSeenMs: (probeId: string) => number
  connectedMs: (probeId: string) => number
  /** Whether the probe's own side worked at that moment. */
  sideWorks: (probeId: string, atMs: number) => boolean
  evaluationMs: () => number
  onEffect: (effect: Exclude<EvaluationEffect, { kind: 'ask' }>, votes: VoteView[], end?: StatedEnd) => void
  onJob: (job: SimJob) => void
  onAssignments: (probe: SimProbe) => void
  note: (line: () => string) => void
}
