/**
 * The domains that responders reply to. An installed responder does not learn new ones, so an operator can
 * declare them before the probes exist.
 */
import { isWithin } from '../../../../common/domains.ts'
import type { ProbeFact } from '../../fleet/probe-fact.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, listed, plural, type ReadinessItem, some, step } from './item.ts'
import { isLone } from './lone.ts'

/** The domains for a responder's configuration: the declared ones, and those of probes outside them. */
export const domainsToPin = (named: readonly string[], used: readonly string[]): string[] => [
  ...named,
  ...used.filter((domain) => !isWithin(domain, named)),
]

/** The probes that get no reply from a responder that knows only the declared domains. */
export const probesOutside = (probes: readonly ProbeFact[], named: readonly string[]): ProbeFact[] =>
  probes.filter(
    ({ return_domain }) => named.length > 0 && return_domain !== null && !isWithin(return_domain, named),
  )

const nameThemFirst =
  'If you may add locations, name their domain before you install responders: under Settings > Domains ' +
  'for probes, or as "return_domains" in PATCH /v1/settings.'

export function returnDomains(facts: ReadinessFacts): ReadinessItem {
  const { return_domains: named, probes, unanswered } = facts
  const offer = isLone(facts) ? '' : ` ${nameThemFirst}`
  const outside = probesOutside(probes, named)
  // The instructions also list the domains in use, so a probe outside matters only to older responders.
  if (outside.length === 0 || unanswered.count === 0)
    return item(
      'return_domains',
      'ok',
      named.length === 0
        ? `Responders are configured with the return domains of the enrolled probes.${offer}`
        : `Responders are configured with ${listed(named)}, and the return domains of the enrolled probes.`,
    )
  const domains = [...new Set(outside.flatMap(({ return_domain }) => return_domain ?? []))]
  const where = listed(outside.map(({ name, return_domain }) => `${name} (${return_domain})`))
  const monitors = some(
    unanswered.first.map(({ name }) => name),
    unanswered.count,
  )
  return item(
    'return_domains',
    'failing',
    `The domains for probes do not cover the return address of ${where}.`,
    {
      consequence:
        'Responders configured with only the listed domains do not reply to that address. ' +
        `This affects ${plural(unanswered.count, 'monitor')}: ${monitors}.`,
      steps: [
        step(`Give the probe a return address below ${listed(named)}.`),
        step(
          `Or add ${listed(domains)} to "return_domains" in the ` +
            'responder.json of each affected monitor. Their installation instructions already include it.',
        ),
      ],
      concerns: {
        count: unanswered.count,
        first: unanswered.first.map(({ id, name }) => ({ kind: 'monitor', id, name })),
      },
    },
  )
}
