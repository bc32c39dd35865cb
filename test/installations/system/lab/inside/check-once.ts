/**
 * Runs on a lab host: checks services in sequence as a probe does, and prints the results. Argument: the
 * checks as JSON.
 */
import type { Credentials } from '../../../../../common/dialogue/credentials.ts'
import { systemRuntime as runtime, sleep } from '../../../../../common/runtime.ts'
import { checkTarget, createAddressPolicy } from '../../../../../common/smtp/address-policy.ts'
import { createResolver } from '../../../../../common/smtp/mx.ts'
import { checkService, type Service } from '../../../../../probe/checks/service.ts'

/** `stayMs`: how long the process keeps running after the check, as a probe would. */
export type CheckOrder = Service & { login?: Credentials; deadlineMs?: number; stayMs?: number }

const policy = createAddressPolicy(['10.77.0.0/16'])
const results = []
for (const order of JSON.parse(process.argv[2] ?? '') as CheckOrder[]) {
  const { outcome, detail, ms } = await checkService(order, {
    runtime,
    resolver: createResolver(),
    admit: (address, port) => checkTarget(address, port, policy),
    sender: 'rt@eu.probe.test',
    deadlineMs: order.deadlineMs ?? 10_000,
    signal: new AbortController().signal,
    login: order.login,
  })
  results.push({ outcome, reason: detail.reason ?? '', ms })
  await sleep(runtime, order.stayMs ?? 0)
}
console.log(JSON.stringify(results))
