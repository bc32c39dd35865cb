/** Why a sender's mail fails DMARC, or would fail it after forwarding. */

import { isInOrganization, organizationOf } from '../../../core/domains/organization.ts'
import type { Cause } from './advice.ts'
import type { Flow } from './day.ts'
import { passes } from './report.ts'

export type CountedCause = Cause & { fails_dmarc: boolean; messages: number }

/** One for each kind of cause, with the names of its largest flow. Failures come first. */
export function causesOf(domain: string, flows: readonly Flow[]): CountedCause[] {
  const own = organizationOf(domain)
  const causes = new Map<string, CountedCause>()
  const unsigned = flows.filter(({ dkim }) => dkim !== 'aligned')
  for (const flow of unsigned.sort((a, b) => b.messages - a.messages)) {
    const cause = causeOf(flow, domain, own)
    const key = `${cause.code} ${passes(flow)}`
    const counted = causes.get(key) ?? { ...cause, fails_dmarc: !passes(flow), messages: 0 }
    causes.set(key, { ...counted, messages: counted.messages + flow.messages })
  }
  return [...causes.values()].sort(
    (a, b) => Number(b.fails_dmarc) - Number(a.fails_dmarc) || b.messages - a.messages,
  )
}

function causeOf(flow: Flow, domain: string, own: string): Cause {
  const { spf, spf_domain, dkim, dkim_domain, selector } = flow
  const cause = (code: Cause['code'], name: string): Cause => ({ code, name, selector })
  const hasOwnSignature = isInOrganization(dkim_domain, own)
  const hasOwnEnvelope = isInOrganization(spf_domain, own)
  if (hasOwnSignature && dkim === 'failed') return cause('dkim_invalid', dkim_domain)
  if (spf === 'aligned') return cause('spf_only', domain)
  if (hasOwnSignature && dkim === 'passed') return cause('strict_alignment', dkim_domain)
  if (hasOwnEnvelope) return cause(spf === 'passed' ? 'strict_alignment' : 'spf_failed', spf_domain)
  if (dkim === 'passed') return cause('not_aligned', dkim_domain)
  return spf === 'passed' ? cause('not_aligned', spf_domain) : cause('unauthenticated', domain)
}
