/** Readiness items about probes and reference servers: whether an outage can be detected and confirmed. */
import { formatDuration, minuteMs, secondMs } from '../../../common/durations.ts'
import { type FailureDomain, independentLocations, shareFailureDomain } from '../evaluation/failure-domain.ts'
import type { ProbeFact } from '../fleet/probe-fact.ts'
import { builtInProbeId } from '../operations/built-in.ts'
import { canSelfCheck, selfCheckDomainsMin } from '../time-to-alert/time-to-alert.ts'
import { cannotReceive } from '../warnings/kinds/probe/inbox.ts'
import { isOffline } from '../warnings/kinds/probe/offline.ts'
import { call, ownInbox, probeCommand, probeRecords, setting, withKey } from './commands.ts'
import type { ReadinessFacts } from './facts.ts'
import {
  ago,
  item,
  listed,
  plural,
  type ReadinessItem,
  type ReadinessStep,
  type Status,
  some,
  step,
  suggestion,
} from './item.ts'
import { isLone } from './lone.ts'
import { domainsToPin } from './return-domains.ts'

const shown = 5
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
const receiving = (facts: ReadinessFacts): ProbeFact[] =>
  connected(facts).filter(({ return_domain }) => return_domain !== null)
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
        `${pending.name} was created but has never connected. Start it as shown below. If its ` +
          'enrollment token is lost or more than a day old, create a new one',
        call(public_url, `probes/${pending.id}/enrolment-token`, {}),
      ),
    )
  return steps
}

/** Suggestions only, by where most customers are. Any region name is allowed. */
const regions = ['eu', 'us', 'ap', 'sa', 'af']

function newProbe({ probes, public_url }: ReadinessFacts, missing: number): ReadinessStep[] {
  const region = regions.find((one) => probes.every((probe) => probe.region !== one)) ?? 'another-region'
  const host = `${region}.probe.example`
  return [
    withKey(
      missing === 1
        ? 'Add a probe in a new region and network. This command creates it and returns its enrolment_token'
        : `Add ${missing} probes, each in a different region and network. This command creates the ` +
            'first and returns its enrolment_token',
      call(public_url, 'probes', { name: `${region}-1`, region }),
    ),
    step(
      "Replies are sent to the probe's own domain. Add these DNS records, using the IP address of the " +
        "probe's host:",
      'DNS',
      probeRecords(host),
    ),
    step(
      'Start the probe there as a user who can bind port 25. That port must be open inbound and outbound:',
      'Command',
      probeCommand(public_url, '…', ownInbox(host), 'npm run probe'),
    ),
  ]
}

const installationOf = ({ references, watched_domains }: ReadinessFacts) => ({
  references: references.map(({ address }) => address),
  watched_domains,
})

export function references(facts: ReadinessFacts): ReadinessItem {
  const title = 'Reference servers'
  const effect = 'Probes cannot run a self-check after a failed test, so outages stay unconfirmed.'
  if (facts.references.length === 0) {
    if (isLone(facts) && facts.monitors.quorum_max <= 1)
      return item('references', 'Self-checks', 'ok', 'On a single host they need no set-up.')
    const many = facts.watched_domains >= selfCheckDomainsMin
    // With a quorum of one, two failed tests count without a self-check (core/evaluation/counting.ts).
    if (facts.monitors.quorum_max === 1 ? !many : facts.monitors.count === 0 && facts.built_in !== null)
      return suggestion('references', title, 'None is configured. With one location it is optional.', {
        consequence: "A fault in a probe's own network may be reported as an outage.",
        steps: newReference(facts),
      })
    const warning = many
      ? 'None is configured, so probe self-checks rely on the monitored mail alone.'
      : 'None is configured, and too few domains are monitored to use their mail for probe self-checks.'
    return item('references', title, many ? 'warning' : 'failing', warning, {
      consequence: many ? 'If many domains fail at once, no outage can be confirmed.' : effect,
      steps: newReference(facts),
    })
  }
  const online = receiving(facts)
  if (online.length === 0)
    return item('references', title, 'warning', 'No probe is connected to test them.', {
      consequence: effect,
      steps: [step('Connect a probe. It tests every reference server immediately.')],
    })
  const silent = facts.references.flatMap((reference) => referenceProblem(facts, online, reference) ?? [])
  if (silent.length === 0) return workingReferences(title, `${lastReturns(facts, online)}.`, online)
  const again = step(
    'The self-check is repeated with the next test of any monitor, or within 2 minutes if there is none.',
  )
  if (online.every(({ selfChecks }) => selfChecks.length === 0))
    return item('references', title, 'warning', `${silent.slice(0, shown).join('. ')}.`, {
      consequence: effect,
      steps: [again],
    })
  const unproven = online.filter(({ selfChecks }) => !canSelfCheck(selfChecks, null, installationOf(facts)))
  const status: Status = unproven.some(({ selfChecks }) => selfChecks.length > 0) ? 'failing' : 'warning'
  return item('references', title, status, `${silent.slice(0, shown).join('. ')}.`, {
    consequence:
      unproven.length > 0
        ? effect
        : 'Self-checks rely on the remaining servers. If those fail too, outages stay unconfirmed.',
    steps: [
      ...(unproven
        .concat(online)
        .some(({ selfChecks }) => selfChecks.some(({ outcome }) => notReached.includes(outcome)))
        ? [
            step(
              'Check that the reference server is running, that its MX record points to it, and that ' +
                'the probes can reach its port 25.',
            ),
          ]
        : []),
      ...responderFile(facts),
      step('Check its responder.log, which gives the reason for every test message that got no reply.'),
      again,
    ],
    concerns: concerning(unproven),
  })
}

const provableSteps = [
  { reach: 'lookup', what: 'DNS', remedy: 'Give a reference server by its name, not by an IP address.' },
  { reach: 'verified_tls', what: 'TLS', remedy: 'Give a reference server a certificate that clients trust.' },
] as const

/** A self-check proves only the steps that it takes. */
function workingReferences(title: string, warning: string, online: readonly ProbeFact[]): ReadinessItem {
  const unproven = provableSteps.filter(({ reach }) =>
    online.some(
      ({ selfChecks }) => !selfChecks.some(({ reached, returned }) => reached?.includes(reach) ?? returned),
    ),
  )
  if (unproven.length === 0) return item('references', title, 'ok', warning)
  const what = unproven.map((one) => one.what).join(' or ')
  return suggestion('references', title, `${warning} Self-checks cannot show that a probe's ${what} works.`, {
    consequence: `A ${what} failure stays unconfirmed, unless that step works for another monitored domain.`,
    steps: unproven.map(({ remedy }) => step(remedy)),
  })
}

const outcomeTexts: Readonly<Record<string, string>> = {
  timeout: 'message accepted, no reply',
  bounced: 'message accepted, then bounced',
  refused: 'message rejected',
  deferred: 'message repeatedly deferred',
  unreachable: 'no connection',
  dns: 'no mail server found in DNS',
  tls: 'TLS failed',
  blocked: 'the probe is blocked',
}

const notReached: readonly string[] = ['unreachable', 'dns', 'tls']

/** A reference server that failed a probe's two newest self-checks. Null if it replies to all. */
function referenceProblem(
  facts: ReadinessFacts,
  online: readonly ProbeFact[],
  { address, domain }: ReadinessFacts['references'][number],
): string | null {
  const own = { ...installationOf(facts), references: [address] }
  const unanswered = online.filter(({ selfChecks }) => !canSelfCheck(selfChecks, null, own))
  if (unanswered.length === 0) return null
  const newest = unanswered.flatMap(
    ({ selfChecks }) => selfChecks.find(({ reference }) => reference === address) ?? [],
  )
  if (newest.length === 0) return `${address} has not replied to ${names(unanswered)} yet`
  const why = [...new Set(newest.map(({ outcome }) => outcomeTexts[outcome] ?? outcome))]
  const lastMs = Math.max(...unanswered.map(({ returned_ms }) => returned_ms[domain] ?? 0))
  const last = lastMs === 0 ? 'and never has' : `last reply ${ago(lastMs, facts.now_ms)}`
  return `${address} does not reply to ${names(unanswered)} (${listed(why)}), ${last}`
}

function lastReturns({ references, now_ms }: ReadinessFacts, online: readonly ProbeFact[]): string {
  const each = references.map(({ address, domain }) => {
    const oldestMs = Math.min(...online.map(({ returned_ms }) => returned_ms[domain] ?? now_ms))
    return `${address} has replied to every probe (least recent: ${ago(oldestMs, now_ms)})`
  })
  return each.join('. ')
}

function newReference(facts: ReadinessFacts): ReadinessStep[] {
  const first =
    facts.built_in === null
      ? "Connect the probes first: a reference server's configuration must list their return domains."
      : 'Add an account for test messages under Settings first: a reference server must know its domain.'
  if (facts.return_domains.length === 0 && facts.probes.every(({ return_domain }) => return_domain === null))
    return [step(first)]
  return [
    step(
      'Set up a host with its own domain, such as reference.example, that no monitor or probe uses. ' +
        'Point the MX record at it.',
    ),
    ...responderFile(facts),
    step(
      'Start the responder in the same directory, as a user who can bind port 25:',
      'Command',
      'MAILSCOUT_RESPONDER_CONFIG=responder.json npm run responder -- sink --listen 0.0.0.0:25',
    ),
    setting(
      'Add the reference server under Settings, or configure it',
      'MAILSCOUT_REFERENCES=scout@reference.example',
    ),
  ]
}

/** The responder answers only probes whose domain it knows. */
function responderFile({
  root_key,
  probes,
  references: [reference],
  ...named
}: ReadinessFacts): ReadinessStep[] {
  const used = [...new Set(probes.flatMap(({ return_domain }) => return_domain ?? []))].sort()
  const return_domains = domainsToPin(named.return_domains, used)
  if (return_domains.length === 0)
    return [
      step("Connect the probes first: the reference server's configuration must list their return domains."),
    ]
  const addresses = [reference?.address ?? 'scout@reference.example']
  const config = { root_keys: [root_key], return_domains, addresses, submit: 'mx' }
  return [
    step(
      "Its responder.json must list every probe's return domain, or that probe gets no replies. Update " +
        'it whenever you add a probe:',
      'responder.json',
      JSON.stringify(config, null, 2),
    ),
  ]
}

export function inboxes(facts: ReadinessFacts): ReadinessItem {
  const failing = connected(facts).filter(cannotReceive)
  const title = 'Probe inboxes'
  if (connected(facts).length === 0) return item('inboxes', title, 'ok', 'No probe is connected.')
  if (receiving(facts).length === 0) return item('inboxes', title, 'ok', 'No connected probe has an inbox.')
  if (failing.length === 0) return item('inboxes', title, 'ok', 'Every connected probe can receive mail.')
  const why = failing
    .slice(0, shown)
    .map(({ name, inbox_detail }) => `${name}${inbox_detail === '' ? '' : ` (${inbox_detail})`}`)
  return item('inboxes', title, 'failing', `Cannot receive mail: ${some(why, failing.length)}.`, {
    consequence: 'They do not see replies, so their results do not count.',
    steps: [
      ...(failing.some(({ id }) => id === builtInProbeId)
        ? [step('For the built-in probe, test the account under Settings > Account for test messages.')]
        : []),
      step(
        "Check the probe's MAILSCOUT_INBOX. An SMTP listener needs a free port; an IMAP mailbox needs " +
          'the right password and free space.',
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
