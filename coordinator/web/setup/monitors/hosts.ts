/** The hosts in a monitor's target, as saved or as typed. Pure. */
import { readPastedHost } from '../../../contract/monitors/pasted-host.ts'
import { valueAt } from '../../forms/values.ts'

/** Always in the same places, so that two targets can be compared. A host that is not set is empty. */
export const hostsOf = (target: unknown): string[] =>
  ['host', 'mailbox.host', 'submission.host'].map((path) => {
    const typed = valueAt(target, path)
    return typeof typed === 'string' ? readPastedHost(typed.trim()).host : ''
  })

/** The name with each former host replaced by its successor, unless another server of the target keeps it. */
export function nameAfter(name: string, before: unknown, after: unknown): string {
  const [old, present] = [hostsOf(before), hostsOf(after)]
  return name.replace(/[\p{L}\d-]+(?:\.[\p{L}\d-]+)*/gu, (word) => {
    const host = word.toLowerCase()
    return (!present.includes(host) && present[old.indexOf(host)]) || word
  })
}
