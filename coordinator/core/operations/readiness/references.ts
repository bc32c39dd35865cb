/** The readiness item about reference servers: whether the probes can check themselves. */

import type { ProbeFact } from '../../fleet/probe-fact.ts'
import { fetchProgram, programName } from '../../monitors/responder-commands.ts'
import { canSelfCheck, selfCheckDomainsMin } from '../../monitors/time-to-alert/time-to-alert.ts'
import { setting } from './commands.ts'
import type { ReadinessFacts } from './facts.ts'
import { otherTitles } from './ids.ts'
import {
  ago,
  item,
  listed,
  plural,
  type ReadinessItem,
  type ReadinessStep,
  type Status,
  step,
  suggestion,
} from './item.ts'
import { isLone } from './lone.ts'
import { findProofGaps } from './peer-checks.ts'
import { concerning, connected, names, receiving, shown } from './probes.ts'
import { domainsToPin } from './return-domains.ts'

const installationOf = ({ references, watched_domains }: ReadinessFacts) => ({
  references: references.map(({ address }) => address),
  watched_domains,
})

export function references(facts: ReadinessFacts): ReadinessItem {
  if (facts.references.length === 0) return withoutReferences(facts)
  const effect = 'Probes cannot run a self-check after a failed test, so outages stay unconfirmed.'
  if (connected(facts).length === 0)
    return item('references', 'warning', 'No probe is connected to test them.', {
      consequence: effect,
      steps: [step('Connect a probe. It tests every reference server immediately.')],
    })
  // A probe with a relay sends its self-checks to its own address.
  const online = receiving(facts).filter(({ abilities }) => !abilities?.relay)
  if (online.length === 0)
    return item('references', 'ok', 'Not in use: no healthy probe sends test messages directly.')
  const silent = facts.references.flatMap((reference) => referenceProblem(facts, online, reference) ?? [])
  if (silent.length === 0) return workingReferences(`${lastReturns(facts, online)}.`, online)
  const again = step(
    'The self-check is repeated with the next test of any monitor, or within 2 minutes if there is none.',
  )
  if (online.every(({ selfChecks }) => selfChecks.length === 0))
    return item('references', 'warning', `${silent.slice(0, shown).join('. ')}.`, {
      consequence: effect,
      steps: [again],
    })
  const unanswered = online.filter(({ selfChecks }) => !canSelfCheck(selfChecks, null, installationOf(facts)))
  const unproven = unanswered.filter((probe) => !hasWorkingPeers(probe))
  const status: Status = unproven.some(({ selfChecks }) => selfChecks.length > 0) ? 'failing' : 'warning'
  return item('references', status, `${silent.slice(0, shown).join('. ')}.`, {
    consequence:
      unproven.length > 0
        ? effect
        : `Self-checks rely on ${unanswered.length > 0 ? 'the other probes' : 'the remaining servers'}. ` +
          'If those fail too, outages stay unconfirmed.',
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

const hasWorkingPeers = ({ peer_checks }: ProbeFact): boolean =>
  peer_checks?.port_25 === 'passed' && peer_checks.inbox === 'passed'

/** It asks for a reference server only where one would change what is reported. */
function withoutReferences(facts: ReadinessFacts): ReadinessItem {
  const { quorum_max } = facts.monitors
  const title = otherTitles.references
  if (isLone(facts) && quorum_max <= 1)
    return item('references', 'ok', 'On a single host they need no set-up.', { title })
  // With a quorum of one, two failed tests count without a self-check (core/evaluation/counting.ts).
  if (quorum_max === 1)
    return suggestion('references', 'None is configured. With one location it is optional.', {
      consequence: "A fault in a probe's own network may be reported as an outage.",
      steps: newReference(facts),
    })
  const gaps = findProofGaps(facts.quorum_groups, connected(facts))
  if (gaps.monitors === 0)
    return item('references', 'ok', 'The probes need no reference server for these monitors.', { title })
  const { port_25, inbox } = gaps.probes
  const unproven = [...new Set([...port_25, ...inbox])]
  const findings = [
    ...(port_25.length > 0 ? [`${names(port_25)} cannot reach another probe's mail server on port 25.`] : []),
    ...(inbox.length > 0 ? [`No other probe answers messages from ${names(inbox)}.`] : []),
  ]
  const many = facts.watched_domains >= selfCheckDomainsMin
  const when = many ? 'If many domains fail at once, an' : 'An'
  return item('references', many ? 'warning' : 'failing', findings.join(' '), {
    title,
    consequence: `${when} outage may stay unconfirmed for ${plural(gaps.monitors, 'monitor')}.`,
    steps: proofSteps(facts, unproven),
    concerns: concerning(unproven),
  })
}

function proofSteps(facts: ReadinessFacts, unproven: readonly ProbeFact[]): ReadinessStep[] {
  const advice =
    receiving(facts).length < 2
      ? 'Give two probes a return address, with their own inbox or a relay. The others then check ' +
        'themselves against those.'
      : 'Check that each return domain has an MX record, and that the probes may connect to it on port 25. ' +
        'A new probe needs a minute to find the others.'
  // Only a probe with a return address can use a reference server.
  const canUseOne = unproven.some(({ return_domain }) => return_domain !== null)
  return [
    step(canUseOne ? `${advice} Or add a reference server, as follows.` : advice),
    ...(canUseOne ? newReference(facts) : []),
  ]
}

/** A self-check proves only the steps that it takes. The probes' control look-ups show that DNS works. */
function workingReferences(warning: string, online: readonly ProbeFact[]): ReadinessItem {
  const provesTls = ({ selfChecks }: ProbeFact) =>
    selfChecks.some(({ reached, returned }) => reached?.includes('verified_tls') ?? returned)
  if (online.every(provesTls)) return item('references', 'ok', warning)
  return suggestion('references', `${warning} Self-checks cannot show that a probe's TLS works.`, {
    consequence: 'A TLS failure stays unconfirmed, unless that step works for another monitored domain.',
    steps: [step('Give a reference server a certificate that clients trust.')],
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
      'Start the responder in the same directory, as a user who can bind port 25. It needs Node.js 18 or ' +
        'later. The Debian package has it as the service mailscout-reference:',
      'Command',
      `${fetchProgram(facts.public_url, facts.responder_checksums, programName)} &&\n` +
        'MAILSCOUT_RESPONDER_CONFIG=responder.json node mailscout-responder.cjs sink --listen 0.0.0.0:25',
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
