import { createDnsClient } from '../../common/dns/client.ts'
import { type Finding, passed, remark } from '../../common/doctor/finding.ts'
import type { Runtime } from '../../common/runtime.ts'

/** The root zone is signed, so the AD bit of its SOA record shows whether a resolver validates. */
export async function examineResolver(
  servers: readonly string[],
  runtime: Runtime,
  signal: AbortSignal,
): Promise<Finding> {
  const root = await createDnsClient({ runtime, servers, signal, lookupsMax: 1 }).ask('', 'SOA')
  if (root.status !== 'failed' && root.secure) return passed('resolver: validates DNSSEC')
  return remark(
    `resolver: ${root.status === 'failed' ? 'no answer for the root zone' : 'does not validate DNSSEC'}`,
    'Checks of DNSSEC and DANE from here stay unknown. To have them, name a validating one in MAILSCOUT_DNS.',
  )
}
