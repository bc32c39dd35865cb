/** What keeps a domain without a confirmed problem from counting as healthy. */
import { type CheckName, checkNames, type SummaryCheck } from './checks.ts'

/** What receivers expect of every sender. DNSSEC, MTA-STS and DANE are optional. */
export const essentials: Partial<Record<SummaryCheck, string>> = {
  mx: 'MX',
  spf: 'SPF',
  message_spf: 'SPF',
  dkim: 'DKIM',
  message_dkim: 'DKIM',
  dmarc: 'DMARC',
  message_dmarc: 'DMARC',
  reverse_dns: 'reverse DNS',
  tls: 'TLS',
}

export type Gaps = { lacking: CheckName[]; not_checked: CheckName[] }

/** `expected`: the checks that count as not checked if they have no result at all. */
export function gapsOf(
  results: readonly { check: SummaryCheck; status: string }[],
  expected: readonly CheckName[],
): Gaps {
  const statuses = (name: CheckName) =>
    results.filter(({ check }) => check === name).map(({ status }) => status)
  // After a rotation the old key is gone, which does not matter while messages verify.
  const isOldKey = (name: CheckName) => name === 'dkim' && statuses('message_dkim').includes('good')
  return {
    lacking: checkNames.filter(
      (name) => name in essentials && statuses(name).includes('advice') && !isOldKey(name),
    ),
    not_checked: checkNames.filter(
      (name) =>
        statuses(name).includes('unknown') || (expected.includes(name) && statuses(name).length === 0),
    ),
  }
}

/** `No working DKIM or DMARC` */
export function lackingText(lacking: readonly SummaryCheck[]): string {
  const names = [...new Set(lacking.map((check) => essentials[check]))].sort()
  return `No working ${names.join(', ').replace(/, (?=[^,]+$)/, ' or ')}`
}
