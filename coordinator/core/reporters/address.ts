/** Whether a reporter may post to the public URL. It sends its token in clear only to a private address. */
import { isLocal } from '../operations/readiness/commands.ts'

const privateIpv4 =
  /^(10\.\d+|192\.168|172\.(1[6-9]|2\d|3[01])|100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7]))\.\d+\.\d+$/
const privateIpv6 = /^\[f[cd][0-9a-f]{2}:/
/** The reporter checks what a name resolves to. These exist only in private networks. */
const privateName = /^[a-z0-9-]+$|\.(internal|local|lan|home\.arpa)$/

/** `this_host`: only a mail server on the coordinator's own machine. */
export function whoCanReport(publicUrl: string): 'any_host' | 'this_host' | 'nobody' {
  if (isLocal(publicUrl)) return 'this_host'
  const { protocol, hostname } = new URL(publicUrl)
  const isPrivate = [privateIpv4, privateIpv6, privateName].some((pattern) => pattern.test(hostname))
  return protocol === 'https:' || isPrivate ? 'any_host' : 'nobody'
}
