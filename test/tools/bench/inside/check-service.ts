/** Runs on a lab host: checks a service as a probe does, and prints the cost. Argument: the job as JSON. */
import { systemRuntime } from '../../../../common/runtime.ts'
import { createAddressPolicy } from '../../../../common/smtp/address-policy.ts'
import { createResolver } from '../../../../common/smtp/mx.ts'
import type { TestPlan } from '../../../../common/wire/assignment.ts'
import { createChecker } from '../../../../probe/checks/checker.ts'
import { measureRound, type Round } from './rounds.ts'

export type CheckOrder = { plan: TestPlan; warmUp: Round; round: Round }

const { plan, warmUp, round } = JSON.parse(process.argv[2] ?? '') as CheckOrder
const checker = createChecker({
  runtime: systemRuntime,
  identity: { returnAddress: 'rt@eu.probe.test' },
  // The exporter greets with the same name.
  heloName: () => 'eu.probe.test',
  resolver: createResolver(),
  policy: createAddressPolicy(['10.77.0.0/16']),
  passwordOf: async () => '',
})
const { signal } = new AbortController()

async function check(): Promise<void> {
  const outcome = await checker.check(plan, { budgetMs: 10_000, signal })
  if (outcome.kind === 'failed') throw new Error(JSON.stringify(outcome.failure))
}

await measureRound(warmUp, check)
console.log(JSON.stringify(await measureRound(round, check)))
