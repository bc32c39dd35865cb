/**
 * Who is at fault when one probe cannot reach another's MX. A silent peer alone blames nobody, and neither do
 * customers' failures. Mail that really moves outweighs both.
 */

import { dayMs, minuteMs } from '../../../common/durations.ts'
import type { PeerMx } from '../../../common/wire/peers.ts'
import { groupByMailSystem } from '../evaluation/self-checks/witnesses.ts'
import { has, type ProbeCondition } from './impairments.ts'

type Session = { from: ProbeCondition; to: ProbeCondition; mx: PeerMx; since_ms: number }

type FleetView = {
  from(probe: ProbeCondition): Session[]
  to(probe: ProbeCondition): Session[]
  /** False if all inboxes are closed, but also where mail is routed without MX records and port 25. */
  hasAnswers: boolean
  /** The failures to connect of the probes whose port 25 works, which are therefore the servers' own. */
  downServers: ProbeCondition['unconnected']
}

/** By then, a peer that was silent while it was stopped has been tried again. */
const retriedMs = 6 * minuteMs

export function viewOf(fleet: readonly ProbeCondition[]): FleetView {
  const online = new Map(fleet.filter(({ is_connected }) => is_connected).map((probe) => [probe.id, probe]))
  const sessions = [...online.values()].flatMap((from) =>
    (from.health?.peer_checks?.peers ?? []).flatMap(({ probe_id, mx, for_s }): Session[] => {
      const to = online.get(probe_id)
      // A session with its own listener does not cross its firewall, and may fail behind NAT.
      if (to === undefined || (to === from && hasOwnInbox(to))) return []
      const since_ms = timeOf(from, for_s)
      const mayBeOutdated = since_ms < to.connected_ms && from.health_ms < to.connected_ms + retriedMs
      // A coordinator's restart renews every connection, which must not end what is already known.
      const isKnown = has(from, 'port_25_blocked') || has(to, 'inbox_unreachable')
      return mx === 'silent' && mayBeOutdated && !isKnown ? [] : [{ from, to, mx, since_ms }]
    }),
  )
  const outgoing = Map.groupBy(sessions, ({ from }) => from)
  const incoming = Map.groupBy(sessions, ({ to }) => to)
  return {
    from: (probe) => outgoing.get(probe) ?? [],
    to: (probe) => incoming.get(probe) ?? [],
    hasAnswers: sessions.some(isAnswered),
    downServers: [...online.values()].filter(reachesPeers).flatMap(({ unconnected }) => unconnected),
  }
}

const isAnswered = ({ mx }: Session): boolean => mx === 'answered'

const timeOf = ({ health_ms }: ProbeCondition, agoS: number | null = null): number =>
  agoS === null ? 0 : health_ms - agoS * 1000
const lastAnswerMs = (probe: ProbeCondition) => timeOf(probe, probe.health?.traffic?.port_25_ago_s)
const lastMailMs = (probe: ProbeCondition) => timeOf(probe, probe.health?.traffic?.mail_ago_s)

/** Whether something has worked since the hint appeared, and not too long ago to say anything about now. */
const outweighs = (workedMs: number, hintMs: number, { health_ms }: ProbeCondition): boolean =>
  workedMs > Math.max(hintMs, health_ms - dayMs)

const reachesPeers = ({ health }: ProbeCondition): boolean => health?.peer_checks?.port_25 === 'passed'

export function isPort25Blocked(probe: ProbeCondition, view: FleetView): boolean {
  if (probe.health?.traffic === undefined || reachesPeers(probe)) return false
  const { peer_checks, abilities } = probe.health
  const hasStopped = peer_checks?.port_25 === 'stopped'
  const isRecent = ({ started_ms }: { started_ms: number }) => started_ms > lastAnswerMs(probe)
  const down = new Set(view.downServers.filter(isRecent).map(({ domain }) => domain))
  const servers = groupByMailSystem(probe.unconnected.filter((one) => isRecent(one) && !down.has(one.domain)))
  // Peers can stop together, and with one server: a provider or a firewall rule may be common to them.
  const failsElsewhere = servers.length > (probe.contradicted > 0 ? 0 : 1)
  // Another probe's answer may be minutes old, from before the peer stopped.
  const isReached = ({ to, since_ms }: Session) =>
    view
      .to(to)
      .some((other) => isAnswered(other) && (servers.length > 0 || lastAnswerMs(other.from) > since_ms))
  // A provider delivers its own users' mail without its MX.
  const getsMail = ({ to, since_ms }: Session) => hasOwnInbox(to) && outweighs(lastMailMs(to), since_ms, to)
  const isBlamed = (session: Session) =>
    abilities?.port_25 === 'blocked' ||
    isReached(session) ||
    (hasStopped && (failsElsewhere || getsMail(session)))
  return view
    .from(probe)
    .filter(({ to }) => !has(to, 'inbox_unreachable'))
    .filter(({ mx, since_ms }) => mx === 'silent' && !outweighs(lastAnswerMs(probe), since_ms, probe))
    .some(isBlamed)
}

const hasOwnInbox = ({ health }: ProbeCondition): boolean => health?.inbox_source?.kind === 'listener'

export function inboxByPeers(
  probe: ProbeCondition,
  view: FleetView,
): 'return_domain_missing' | 'inbox_unreachable' | null {
  if (probe.health?.traffic === undefined) return null
  const { peer_checks, return_domain_missing_s, inbox_source } = probe.health
  const mailMs = lastMailMs(probe)
  // Once found, it outlasts its evidence: the monitored servers may stop too, and then show no open port.
  const isKnown = has(probe, 'inbox_unreachable')
  const missesMail = isKnown || probe.no_reply_ms > mailMs || peer_checks?.inbox === 'stopped'
  // A firewall may admit only the monitored servers, so earlier mail counts too, until some goes missing.
  const stands = (hintMs: number) => !outweighs(mailMs, missesMail ? hintMs : 0, probe)
  if (return_domain_missing_s !== undefined) {
    const missingMs = timeOf(probe, return_domain_missing_s)
    const isRefusedSince = probe.refused_ms > mailMs && missingMs > mailMs
    if (stands(missingMs) || isRefusedSince) return 'return_domain_missing'
  }
  if (!(view.hasAnswers || missesMail) || view.to(probe).some(isAnswered)) return null
  const failed = view.to(probe).filter(({ since_ms }) => stands(since_ms))
  if (view.hasAnswers && failed.some(({ mx }) => mx === 'not_found')) return 'return_domain_missing'
  // A provider's MX may turn probes away, and still take everybody else's mail.
  if (inbox_source?.kind === 'mailbox') return null
  const hasOpenPort = ({ from, since_ms }: Session) =>
    reachesPeers(from) || outweighs(lastAnswerMs(from), since_ms, from)
  return failed.some((one) => one.mx === 'silent' && (isKnown || hasOpenPort(one)))
    ? 'inbox_unreachable'
    : null
}
