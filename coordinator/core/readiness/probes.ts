/** Readiness items about probes: whether an outage can be detected and confirmed. */

import { formatDuration, minuteMs, secondMs } from '../../../common/durations.ts'
import { type FailureDomain, independentLocations, shareFailureDomain } from '../evaluation/failure-domain.ts'
import { impairmentText, remedies } from '../fleet/impairment-text.ts'
import { disabling, has, impairmentAmong, ofInbox } from '../fleet/impairments.ts'
import { cannotReceive, type ProbeFact } from '../fleet/probe-fact.ts'
import { builtInProbeId } from '../operations/built-in.ts'
import { isOffline } from '../warnings/kinds/probe/offline.ts'
import { call, withKey } from './commands.ts'
import type { ReadinessFacts } from './facts.ts'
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
  const title = 'Independent probes'
  if (groups >= wanted)
    return item(
      'independent_probes',
      title,
      'ok',
      `${plural(online.length, 'probe')} connected: ${names(online)}.`,
    )
  if (isLone(facts) && facts.monitors.quorum_max <= 1) return onlyProbe(facts)
  const missing = wanted - groups
  if (groups === 1 && facts.monitors.quorum_max <= 1)
    return suggestion('independent_probes', title, `${probesWarning(facts, online, groups)} ${oneWorks}`, {
      consequence:
        "With one location, a second test confirms a failure, and a fault in the probe's own network " +
        'may be reported as an outage.',
      steps: [...reconnectSteps(facts), ...newProbe(facts, missing)],
    })
  return item('independent_probes', title, 'failing', probesWarning(facts, online, groups), {
    consequence:
      `An outage cannot be confirmed: that needs ${wanted} independent locations. If all connected ` +
      'probes see it twice, the alert says MAYBE DOWN.',
    steps: isLone(facts)
      ? [step('Add a probe on another host, or change the monitors back to one location.')]
      : [...reconnectSteps(facts), ...newProbe(facts, missing)],
    concerns: concerning(facts.probes.filter(({ state }) => state !== 'connected')),
  })
}

function onlyProbe(facts: ReadinessFacts): ReadinessItem {
  const title = 'Probe connection'
  if (connected(facts).length > 0)
    return item(
      'independent_probes',
      title,
      'ok',
      'Tests run from this host. A second test confirms a failure.',
    )
  return item('independent_probes', title, 'failing', 'The built-in probe is not connected.', {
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

/** Steps to reconnect existing probes, which is quicker than setting up a new one. */
function reconnectSteps({ probes, public_url }: ReadinessFacts): ReadinessStep[] {
  const lost = probes.filter(isOffline)
  const [pending] = probes.filter(({ state }) => state === 'pending')
  const steps: ReadinessStep[] = []
  if (lost.length > 0)
    steps.push(
      step(
        `Offline: ${names(lost)}. Check the process and its log, where connection errors explain what to do.`,
      ),
    )
  if (pending !== undefined)
    steps.push(
      withKey(
        `${pending.name} was created but has never connected. Run its install_command on its host. ` +
          'If that is lost or more than a day old, create a new one',
        call(public_url, `probes/${pending.id}/enrolment-token`, {}),
      ),
    )
  return steps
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

export function inboxes(facts: ReadinessFacts): ReadinessItem {
  const failing = connected(facts).filter(cannotReceive)
  const title = 'Probe inboxes'
  if (connected(facts).length === 0) return item('inboxes', title, 'ok', 'No probe is connected.')
  if (connected(facts).every(({ return_domain }) => return_domain === null))
    return item('inboxes', title, 'ok', 'No connected probe has an inbox.')
  if (failing.length === 0) return item('inboxes', title, 'ok', 'Every connected probe can receive mail.')
  const fromOutside = (probe: ProbeFact) =>
    impairmentAmong(probe, ['return_domain_missing', 'inbox_unreachable'])
  const why = failing.slice(0, shown).map((probe) => {
    const code = fromOutside(probe)
    const detail = code ? impairmentText(code, probe) : probe.inbox_detail
    return `${probe.name}${detail === '' ? '' : ` (${detail})`}`
  })
  const codes = new Set(failing.flatMap((probe) => fromOutside(probe) ?? []))
  return item('inboxes', title, 'failing', `Cannot receive mail: ${some(why, failing.length)}.`, {
    consequence: 'They do not see replies, so their results do not count.',
    steps: [
      ...[...codes].map((code) => step(remedies[code])),
      ...(failing.some(({ id }) => id === builtInProbeId)
        ? [step('For the built-in probe, test the account under Settings > Account for test messages.')]
        : []),
      step(
        "Check Test messages on the probe's page, or MAILSCOUT_INBOX if its host sets that. An SMTP " +
          'listener needs a free port; an IMAP mailbox needs the right password and free space.',
      ),
    ],
    concerns: concerning(failing),
  })
}

/**
 * Beyond the first offset, delivery and return times are useless. Beyond the other two, the coordinator
 * rejects what the probe signs.
 */
const clockOffMs = secondMs
const clockAheadMsMax = minuteMs
const clockBehindMsMax = 11 * minuteMs

export function clocks(facts: ReadinessFacts): ReadinessItem {
  const offsetOf = ({ clock_offset_ms }: ProbeFact): number => clock_offset_ms ?? 0
  const isOff = (probe: ProbeFact) => Math.abs(offsetOf(probe)) > clockOffMs
  const isCutOff = (probe: ProbeFact) =>
    -offsetOf(probe) > clockAheadMsMax || offsetOf(probe) > clockBehindMsMax
  const off = facts.probes.filter(isOff)
  const title = 'Probe clocks'
  if (off.length === 0) return item('clocks', title, 'ok', 'No probe is known to have a wrong clock.')
  const how = off.slice(0, shown).map((probe) => {
    const size = formatDuration(Math.abs(offsetOf(probe)))
    return `${probe.name} is ${size} ${offsetOf(probe) < 0 ? 'ahead' : 'behind'}`
  })
  const cutOff = off.filter(isCutOff)
  return item('clocks', title, cutOff.length > 0 ? 'failing' : 'warning', `${some(how, off.length)}.`, {
    consequence:
      cutOff.length > 0
        ? `Mailscout rejects everything from ${names(cutOff)} until the clock is corrected.`
        : 'Tests start at the wrong time, so an outage may be detected late. Delivery and return times ' +
          'are also wrong.',
    steps: [step("On the probe's host:", 'Command', 'timedatectl set-ntp true')],
    concerns: concerning(off),
  })
}
