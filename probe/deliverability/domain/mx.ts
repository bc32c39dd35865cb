/** Checks that the MX records point to hosts that exist. Monitors test whether those hosts respond. */
import type { Mx } from '../../../common/dns/records.ts'
import { type Host, hasNoAddress } from './mail-hosts.ts'
import { recordOf } from './records.ts'
import {
  absent,
  bad,
  good,
  listed,
  lookupFailed,
  outcome,
  type Verdict,
  type VerdictWithRecords,
} from './verdict.ts'

export function checkMx(domain: string, records: readonly Mx[], hosts: readonly Host[]): VerdictWithRecords {
  const values = records.map(({ priority, exchange }) => `${priority} ${exchange || '.'}`)
  return outcome(evaluate(domain, records, hosts), recordOf('mx', domain, values))
}

function evaluate(domain: string, records: readonly Mx[], hosts: readonly Host[]): Verdict {
  if (records.length === 0) return absent('mx_missing', `${domain} has no MX record.`)
  if (hosts.length === 0)
    return bad('mx_null', `${domain} has a null MX record, which says that it accepts no mail.`)
  const uncertain = hosts.find(({ failure }) => failure !== undefined)
  if (uncertain?.failure && hosts.every(({ addresses }) => addresses.length === 0))
    return lookupFailed('address', uncertain.name, uncertain.failure, 'mx_lookup_failing')
  const missing = hosts.filter(hasNoAddress).map(({ name }) => name)
  if (missing.length > 0) {
    const code = missing.length === hosts.length ? 'mx_all_unresolvable' : 'mx_unresolvable'
    return bad(code, `There is no A or AAAA record for ${named(missing)}.`)
  }
  if (records.some(({ exchange }) => exchange === ''))
    return bad(
      'mx_unresolvable',
      `${domain} has a null MX record, with the host ".", beside other MX records.`,
    )
  if (uncertain?.failure) return lookupFailed('address', uncertain.name, uncertain.failure)
  return good(`Mail goes to ${listed(hosts.map(({ name }) => name))}.`)
}

const named = (names: readonly string[]): string =>
  `the MX ${names.length === 1 ? 'host' : 'hosts'} ${listed(names)}`
