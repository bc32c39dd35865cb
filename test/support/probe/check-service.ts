/** Checks a service on the loopback interface once, as a probe does. */
import type { Credentials } from '../../../common/dialogue/credentials.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { checkTarget, createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import type { CheckOptions } from '../../../probe/checks/check.ts'
import { checkService, type Service } from '../../../probe/checks/service.ts'

const policy = createAddressPolicy(['127.0.0.0/8'])

export const loopbackOptions = (): Omit<CheckOptions, 'login'> => ({
  runtime: systemRuntime,
  resolver: { resolveMx: async () => [], resolve4: async () => ['127.0.0.1'], resolve6: async () => [] },
  admit: (address, port) => checkTarget(address, port, policy),
  sender: 'rt@eu.probe.example',
  heloName: 'eu.probe.example',
  deadlineMs: 5000,
  signal: new AbortController().signal,
})

/** In plain text, unless `target` says otherwise. `verdict` is the outcome, with its reason if it has one. */
export async function checkAt(
  kind: Service['kind'],
  target: { port: number } & Record<string, unknown>,
  login?: Credentials,
  options: Partial<CheckOptions> = {},
) {
  const plain = target.tls === undefined && { tls: 'none', verify_tls: false }
  const service = { kind, target: { host: 'localhost', ...plain, ...target } } as Service
  const result = await checkService(service, { ...loopbackOptions(), login, ...options })
  return { ...result, verdict: `${result.outcome} ${result.detail.reason ?? ''}`.trim() }
}
