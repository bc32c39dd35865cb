/** Whether a domain lets an address send its mail (RFC 7208), for the SPF record of a probe. */
import type { Resolver } from 'node:dns/promises'

/** `unknown`: it depends on the local part of the sender. Null: DNS gave no answer. */
export type SpfVerdict = 'pass' | 'fail' | 'none' | 'invalid' | 'unknown' | null

/** A person is waiting for the answer. */
const evaluationMsMax = 10_000

export async function checkSenderSpf(
  domain: string,
  ip: string,
  dns: Pick<Resolver, 'resolve'>,
): Promise<SpfVerdict> {
  // Loaded only now, because it takes about 30 MiB.
  const { spf } = await import('mailauth/lib/spf/index.js')
  let usesLocalPart = false
  const resolver = async (name: string, type: string) => {
    const records = (await dns.resolve(name, type)) as string[] | string[][]
    usesLocalPart ||= type === 'TXT' && records.some((parts) => /%\{[ls]/i.test([parts].flat().join('')))
    return records
  }
  const sender = { sender: `postmaster@${domain}`, helo: domain, ip }
  const { result } = (await spf({ ...sender, resolver, strict: true, maxElapsedTime: evaluationMsMax }))
    .status
  if (result === 'temperror') return null
  if (result === 'permerror') return 'invalid'
  if (result === 'none') return 'none'
  if (result === 'pass') return 'pass'
  return usesLocalPart ? 'unknown' : 'fail'
}
