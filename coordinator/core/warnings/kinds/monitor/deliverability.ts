/**
 * Confirmed problems of the deliverability checks. A broken record and the messages that fail because of it
 * are one warning.
 */

import type { CheckName } from '../../../../../common/deliverability/checks.ts'
import { problemOf } from '../../../../../common/deliverability/problems.ts'
import { errorsOf, type Tally } from '../../../domains/tally.ts'
import type { Location, MonitorEvidence } from '../../evidence.ts'
import type { Kind } from '../../kind.ts'
import { problemBrief } from './deliverability-briefs.ts'

type Facts = { key: string; code: string; detail: string; locations: Location[] }

/** A message that fails SPF and DKIM fails DMARC too, but DMARC is then not the cause. */
const causesOfDmarc: readonly CheckName[] = ['message_spf', 'message_dkim']

/** Grouped by warning key. A blocklisted address is one problem for all domains that send from it. */
function problemsOf(checks: readonly CheckName[], { domain }: MonitorEvidence): Map<string, Tally[]> {
  if (domain === null) return new Map()
  const confirmed = domain.tallies.filter(({ problem }) => problem !== null)
  const hasCause = confirmed.some(({ check }) => causesOfDmarc.includes(check))
  const own = checks.flatMap((name) =>
    confirmed.filter(({ check }) => check === name && !(check === 'message_dmarc' && hasCause)),
  )
  return Map.groupBy(own, ({ check, subject }) => (check === 'blocklist' ? subject : domain.name))
}

function describe({ code, detail }: Facts): string {
  const problem = problemOf(code)
  return [detail, problem?.impact, problem?.fix].filter((sentence) => sentence !== undefined).join(' ')
}

/** `checks` starts with the one closest to the root cause. The first severe problem supplies the text. */
const kindOf = (title: string, ...checks: CheckName[]): Kind<Facts> => ({
  title,
  observe: (evidence) =>
    [...problemsOf(checks, evidence)].flatMap(([key, tallies]) => {
      const errors = tallies.flatMap(errorsOf)
      const problems = tallies.flatMap(({ problem }) => problem ?? [])
      const severe = problems.find(({ seen }) => problemOf(seen.code)?.severity === 'severe')
      const shown = (severe ?? problems[0])?.seen
      if (errors.length === 0 || shown === undefined) return []
      const locations = new Map(errors.map(({ probe_id, region }) => [region, { probe_id, region }]))
      return {
        key,
        urgency: severe === undefined ? 'normal' : 'high',
        since_ms: Math.min(...problems.map(({ since_ms }) => since_ms)),
        facts: {
          key,
          code: shown.code ?? '',
          detail: shown.detail,
          locations: [...locations.values()].toSorted((a, b) => a.region.localeCompare(b.region)),
        },
      }
    }),
  isOver: ({ key }, evidence) => !problemsOf(checks, evidence).has(key),
  brief: (facts) => problemBrief(title, facts),
  describe,
  byLocation: (facts) => facts.locations.map((location) => ({ ...location, text: describe(facts) })),
  spansMonitors: true,
  isSevere: (urgency) => urgency !== 'normal',
})

export const deliverabilityKinds = {
  dnssec: kindOf('DNSSEC', 'dnssec'),
  mx: kindOf('MX records', 'mx'),
  spf: kindOf('SPF', 'spf', 'message_spf'),
  dkim: kindOf('DKIM', 'message_dkim', 'dkim'),
  dmarc: kindOf('DMARC', 'dmarc', 'message_dmarc'),
  mta_sts: kindOf('MTA-STS', 'mta_sts'),
  dane: kindOf('DANE', 'dane'),
  blocklisted: kindOf('Blocklist', 'blocklist'),
  reverse_dns: kindOf('Reverse DNS', 'reverse_dns'),
  outgoing_tls: kindOf('Mail sent without TLS', 'tls'),
}
