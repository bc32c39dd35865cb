/** The deliverability thread: the only place where a running probe loads mailauth. */

import { parentPort, workerData } from 'node:worker_threads'
import { errorMessage } from '../../common/errors.ts'
import { readProxies } from '../../common/http/proxies.ts'
import { systemRuntime as runtime } from '../../common/runtime.ts'
import { createAddressPolicy } from '../../common/smtp/address-policy.ts'
import { checkDomain } from './domain/check-domain.ts'
import { authenticate } from './message/authenticate.ts'
import type { Answer, Task, ThreadSettings } from './tasks.ts'

const settings = workerData as ThreadSettings
const { dnsServers } = settings
const policy = createAddressPolicy(settings.allowTargets)
const proxies = readProxies(settings.proxyVariables)

async function perform({ kind, input, sender, heloName }: Task): Promise<unknown> {
  if (kind === 'message')
    return await authenticate(input, { runtime, dnsServers, policy, returnAddress: sender })
  const { request, port25Blocked } = input
  // Nothing is aborted from outside: the probe ends the whole thread.
  const { signal } = new AbortController()
  return await checkDomain(request, { runtime, dnsServers, policy, proxies, heloName, port25Blocked, signal })
}

parentPort?.on('message', async (task: Task) => {
  const answer: Answer = await perform(task).then(
    (output) => ({ id: task.id, output }),
    (error: unknown) => ({ id: task.id, error: errorMessage(error) }),
  )
  parentPort?.postMessage(answer)
})
