/** Looks up the names of sending addresses. */
import { createDnsClient } from '../../../../common/dns/client.ts'
import { lookUpReverse } from '../../../../common/dns/reverse.ts'
import type { Runtime } from '../../../../common/runtime.ts'
import type { LookedUp } from '../store/names.ts'

const lanes = 40
/** Per attempt. Many forgers' networks have name servers that never answer. */
const timeoutMs = 1500

type Options = { runtime: Runtime; servers: readonly string[]; signal: AbortSignal }

/** Once `signal` aborts, the running look-ups count as failed, and the waiting ones are left out. */
export async function lookUpNames(addresses: readonly string[], options: Options): Promise<LookedUp[]> {
  const dns = createDnsClient({ ...options, timeoutMs, lookupsMax: Number.POSITIVE_INFINITY })
  const waiting = addresses.toReversed()
  const found: LookedUp[] = []
  const lane = async () => {
    for (let address = waiting.pop(); address && !options.signal.aborted; address = waiting.pop()) {
      const { status, name } = await lookUpReverse(address, dns)
      // The name goes into alerts, and its owner can put any bytes into it.
      const isUsable = status === 'confirmed' && /^[\w-]+(\.[\w-]+)+$/.test(name)
      found.push({ address, name: isUsable ? name : null, has_failed: status === 'failed' })
    }
  }
  await Promise.all(Array.from({ length: lanes }, lane))
  return found
}
