/** Readiness items about probes: whether an outage can be detected and confirmed. */

import {
  type FailureDomain,
  independentLocations,
  shareFailureDomain,
} from '../../evaluation/failure-domain.ts'
import { disabling, has, ofInbox } from '../../fleet/impairments.ts'
import type { ProbeFact } from '../../fleet/probe-fact.ts'
import { call, withKey } from './commands.ts'
import type { ReadinessFacts } from './facts.ts'
import { otherTitles } from './ids.ts'
import {
  item,
  listed,
  plural,
  type ReadinessItem,
  type ReadinessStep,
  some,
  step,
  suggestion,
} from './item.ts'
import { isLone } from './lone.ts'

export const shown = 5
export const names = (probes: readonly ProbeFact[]): string =>
  some(
    probes.slice(0, shown).map(({ name }) => name),
    probes.length,
  )
export const concerning = (probes: readonly ProbeFact[]) => ({
  count: probes.length,
  first: probes.slice(0, shown).map(({ id, name }) => ({ kind: 'probe' as const, id, name })),
})

export const connected = ({ probes }: ReadinessFacts): ProbeFact[] =>
  probes.filter(({ state }) => state === 'connected')
/** The probes whose self-checks say something about the other end: they have no fault of their own. */
export const receiving = (facts: ReadinessFacts): ProbeFact[] =>
  connected(facts).filter(
    (probe) =>
      probe.return_domain !== null &&
      !has(probe, ...disabling, ...ofInbox, 'runs_twice') &&
      (probe.abilities?.relay || !has(probe, 'port_25_blocked')),
  )
const domainOf = ({ region, asn, return_domain, id, abilities }: ProbeFact): FailureDomain => ({
  region,
  asn,
  return_domain: return_domain ?? id,
  relay: abilities?.relay ?? null,
})

const oneWorks = 'One location is enough, and a second makes alerts more reliable.'

export function independentProbes(facts: ReadinessFacts): ReadinessItem {
  const online = connected(facts)
  const groups = new Set(independentLocations(online.map(domainOf))).size
  const wanted = Math.max(2, facts.monitors.quorum_max)
  if (groups >= wanted)
    return item('independent_probes', 'ok', `${plural(online.length, 'probe')} connected: ${names(online)}.`)
  if (isLone(facts) && facts.monitors.quorum_max <= 1) return onlyProbe(facts)
  const enrolled = facts.probes.filter(({ state }) => state !== 'pending')
  const missing = wanted - new Set(independentLocations(enrolled.map(domainOf))).size
  const steps =
    missing > 0
      ? [...reconnectSteps(facts), ...newProbe(facts, missing)]
      : [step('Bring back the probes that are not connected. The page Probes says what is wrong with each.')]
  if (groups === 1 && facts.monitors.quorum_max <= 1)
    return suggestion('independent_probes', `${probesWarning(facts, online, groups)} ${oneWorks}`, {
      consequence:
        "With one location, a second test confirms a failure, and a fault in the probe's own network " +
        'may be reported as an outage.',
      steps,
    })
  return item('independent_probes', 'failing', probesWarning(facts, online, groups), {
    consequence:
      `An outage cannot be confirmed: that needs ${wanted} independent locations. If all connected ` +
      'probes see it twice, the alert says MAYBE DOWN.',
    steps: isLone(facts)
      ? [step('Add a probe on another host, or change the monitors back to one location.')]
      : steps,
    concerns: concerning(facts.probes.filter(({ state }) => state !== 'connected')),
  })
}

function onlyProbe(facts: ReadinessFacts): ReadinessItem {
  const title = otherTitles.independent_probes
  if (connected(facts).length > 0)
    return item('independent_probes', 'ok', 'Tests run from this host. A second test confirms a failure.', {
      title,
    })
  return item('independent_probes', 'failing', 'The built-in probe is not connected.', {
    title,
    consequence: 'No outage will be detected.',
    steps: [step("It connects within seconds of starting. If it does not, Mailscout's log says why.")],
    concerns: concerning(facts.probes),
  })
}

function probesWarning({ probes }: ReadinessFacts, online: readonly ProbeFact[], groups: number): string {
  if (probes.length === 0) return 'No probes have been added yet.'
  if (online.length === 0) return `No probe is connected. Registered probes: ${names(probes)}.`
  if (online.length === 1) return `Only one probe is connected: ${names(online)}.`
  const shared = online.flatMap((a, index) => online.slice(0, index).flatMap((b) => sharing(b, a)))
  if (shared.length === 0) return `Only ${online.length} probes are connected: ${names(online)}.`
  const what = listed(shared.slice(0, shown))
  return `${plural(online.length, 'probe')} are connected but count as ${groups}: ${what}.`
}

function sharing(a: ProbeFact, b: ProbeFact): string[] {
  if (!shareFailureDomain(domainOf(a), domainOf(b))) return []
  const what = [
    a.region === b.region ? `the region ${a.region}` : null,
    a.asn !== null && a.asn === b.asn ? `the network AS${a.asn}` : null,
    a.return_domain !== null && a.return_domain === b.return_domain
      ? `the return domain ${a.return_domain}`
      : null,
    a.abilities?.relay && a.abilities.relay === b.abilities?.relay ? `the relay ${a.abilities.relay}` : null,
  ].filter((one) => one !== null)
  return [`${a.name} and ${b.name} share ${listed(what)}`]
}

/** Connecting a probe that exists is quicker than setting up a new one. An offline probe has its own item. */
function reconnectSteps({ probes, public_url }: ReadinessFacts): ReadinessStep[] {
  const pending = probes.find(({ state }) => state === 'pending')
  if (pending === undefined) return []
  return [
    withKey(
      `${pending.name} was created but has never connected. Run its install_command on its host. ` +
        'If that is lost or more than a day old, create a new one',
      call(public_url, `probes/${pending.id}/enrolment-token`, {}),
    ),
  ]
}

/** Suggestions only, by where most customers are. Any region name is allowed. */
const regions = ['eu', 'us', 'ap', 'sa', 'af']

function newProbe({ probes, public_url }: ReadinessFacts, missing: number): ReadinessStep[] {
  const region = regions.find((one) => probes.every((probe) => probe.region !== one)) ?? 'another-region'
  return [
    withKey(
      missing === 1
        ? 'Add a probe in a new region and network. This command creates it and returns its install_command'
        : `Add ${missing} probes, each in a different region and network. This command creates the ` +
            'first and returns its install_command',
      call(public_url, 'probes', { name: `${region}-1`, region }),
    ),
    step(
      "Run the install_command on the probe's host. Then set up its mail on its page. " +
        'Add probe in the dashboard gives the same command.',
    ),
  ]
}
