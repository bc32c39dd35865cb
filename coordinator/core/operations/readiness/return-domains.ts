/**
 * The domains that responders reply to. An installed responder does not learn new ones, so an operator can
 * declare them before the probes exist.
 */

import { isWithin } from '../../../../common/domains.ts'
import { domainOf } from '../../../../common/mail/headers.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, listed, type ReadinessItem, step, suggestion } from './item.ts'
import { isLone } from './lone.ts'
import { concernsOf, monitorsOf, probesOf, withoutLocation } from './new-locations.ts'

/** The domains for a responder's configuration: the declared ones, and those of probes outside them. */
export const domainsToPin = (named: readonly string[], used: readonly string[]): string[] => [
  ...named,
  ...used.filter((domain) => !isWithin(domain, named)),
]

const nameThemFirst =
  'If you may add locations, name their domain before you install responders: under Settings > Domains ' +
  'for probes, or as "return_domains" in PATCH /v1/settings.'

export function returnDomains(facts: ReadinessFacts): ReadinessItem {
  const { return_domains: named, trials } = facts
  const ignored = trials.filter(({ state }) => state === 'no_reply')
  // A trial takes minutes to time out, so a likely cause is named before.
  const awaited = trials.filter(
    ({ state, has_responder, return_address }) =>
      state === 'running' && has_responder && !isWithin(domainOf(return_address), named),
  )
  const all = [...ignored, ...awaited]
  if (all.length === 0) {
    const offer = named.length > 0 || isLone(facts) ? '' : ` ${nameThemFirst}`
    const listedToo = named.length === 0 ? '' : `${listed(named)}, and `
    return item(
      'return_domains',
      'ok',
      `Responders are installed with ${listedToo}the return domains of the enrolled probes.${offer}`,
    )
  }
  const more = {
    consequence: `A responder replies only to the domains that it was installed with. ${withoutLocation}`,
    steps: [
      ...all.map((group) =>
        step(
          `${group.probe_name} (${domainOf(group.return_address)}) has no reply for ${monitorsOf(group)}.`,
        ),
      ),
      step(
        'On each mail server, run the command under "Installation steps" on the page of its monitor again.',
      ),
    ],
    concerns: concernsOf(all),
  }
  return ignored.length > 0
    ? item('return_domains', 'warning', `Some responders do not reply to ${probesOf(ignored)}.`, more)
    : suggestion('return_domains', `Some responders have not replied to ${probesOf(awaited)} yet.`, more)
}
