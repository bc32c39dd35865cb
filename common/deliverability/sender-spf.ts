/** Checks whether a domain's SPF record allows a probe's IP address to send its mail (RFC 7208). */

/** `unknown`: the result depends on the sender's local part. Null: the DNS lookup failed. */
export type SpfVerdict = 'pass' | 'fail' | 'none' | 'invalid' | 'unknown' | null

/** A person is waiting for the answer. */
const evaluationMsMax = 10_000

export async function checkSenderSpf(
  domain: string,
  ip: string,
  dns: { resolve(name: string, type: string): Promise<unknown> },
): Promise<SpfVerdict> {
  // Loaded lazily, because it takes about 30 MiB.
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
