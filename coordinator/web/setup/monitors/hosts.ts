/** The hosts in a monitor's target, as saved or as typed. Pure. */
import { valueAt } from '../../forms/values.ts'

/** Users also paste URLs and `host:port`. A login in one must not be copied anywhere. */
const bareHost = (typed: string): string =>
  typed.includes('@') ? '' : typed.replace(/^\w+:\/\/|\/.*/g, '').replace(/^([^:]*):\d*$/, '$1')

/** Always in the same places, so that two targets can be compared. A host that is not set is empty. */
export const hostsOf = (target: unknown): string[] =>
  ['host', 'mailbox.host', 'submission.host'].map((path) => {
    const typed = valueAt(target, path)
    return typeof typed === 'string' ? bareHost(typed.trim().toLowerCase()) : ''
  })

/** The name with each former host replaced by its successor, unless another server of the target keeps it. */
export function nameAfter(name: string, before: unknown, after: unknown): string {
  const old = hostsOf(before)
  const present = hostsOf(after)
  return name.replace(/[\p{L}\d-]+(?:\.[\p{L}\d-]+)*/gu, (word) => {
    const host = word.toLowerCase()
    return (!present.includes(host) && present[old.indexOf(host)]) || word
  })
}
