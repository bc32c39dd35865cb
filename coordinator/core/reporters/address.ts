/** Whether a reporter may post to the public URL. It sends its token in clear only to a private address. */
import { exposureOf, isLocal } from '../access/plain-http.ts'

/** `this_host`: only a mail server on the coordinator's own machine. */
export function whoCanReport(publicUrl: string): 'any_host' | 'this_host' | 'nobody' {
  if (isLocal(publicUrl)) return 'this_host'
  return exposureOf(publicUrl) === 'none' ? 'any_host' : 'nobody'
}
