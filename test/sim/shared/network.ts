/** What happens to the probes' messages and sessions under the active causes, and what they then report. */
import { dnsCacheMs } from '../../../common/limits.ts'
import type { PeerChecks, PeerMx } from '../../../common/wire/peers.ts'
import type { Health, Outcome, ResultDetail } from '../../../common/wire/results.ts'
import { peersOf } from '../../../coordinator/core/fleet/peers.ts'
import type { PeerResponse } from '../../../probe/peers/ask-peers.ts'
import { answerOf } from '../../../probe/runner/ask-mx.ts'
import type { Failure } from '../../../probe/runner/round-trip-state.ts'
import { deferredWith } from '../deferrals.ts'
import type { Events } from '../events.ts'
import type { Carried, CustomerMail, Homecoming } from '../mail.ts'
import type { PeerNetwork } from '../own-checks.ts'
import type { Random } from '../random.ts'
import type { Cause, Fleet, Monitor, OwnFault, Probe, ServerFault } from './setting.ts'

/** What a probe remembers for its health reports. Times are true time, and 0 means never. */
type Memory = {
  mailMs: number
  port25Ms: number
  relayFails: boolean
  seen: Map<string, { mx: PeerMx; sinceMs: number }>
}

const connectMs = 30_000
const failing = (outcome: Outcome, permanent: boolean, detail: ResultDetail = {}) =>
  ({ outcome, permanent, stages: [], detail }) as Failure
const silent = (failure: Failure): Failure => ({ ...failure, silent: true })
const noDns = silent(failing('dns', false))

function failureAt(fault: ServerFault | undefined, server: ResultDetail): Failure | undefined {
  const answer = (server_words: string) => ({ ...server, stage: 'rcpt', server_words })
  const failures: Partial<Record<ServerFault, Failure>> = {
    full: failing('deferred', false, answer('452 4.3.1 Insufficient system storage')),
    refused: failing('refused', true, answer('550 5.3.0 Cannot deliver')),
    blocked: failing('blocked', true, answer('554 5.7.1 Service unavailable')),
    dropped: silent(failing('unreachable', false, { ...server, stage: 'connect' })),
    closed: failing('unreachable', false, { ...server, stage: 'connect', reason_code: 'connection_refused' }),
    no_name: failing('dns', true, { reason_code: 'no_such_server' }),
    no_dns: noDns,
  }
  return fault && failures[fault]
}

const serverOf = ({ server, domain }: Monitor) => ({
  mx: `mx.${server.provider ?? domain}`,
  address: server.address,
})

export class SharedNetwork implements PeerNetwork {
  causes: readonly Cause[] = []
  readonly #fleet: Fleet
  readonly #events: Events
  readonly #random: Random
  readonly #memories: Map<string, Memory>
  /** When a greylisting server first saw each sender and recipient. */
  readonly #greylist = new Map<string, number>()

  constructor(fleet: Fleet, events: Events, random: Random) {
    this.#fleet = fleet
    this.#events = events
    this.#random = random
    this.#memories = new Map(
      fleet.probes.map(({ id }) => [id, { mailMs: 0, port25Ms: 0, relayFails: false, seen: new Map() }]),
    )
  }

  has(probeId: string, ...faults: OwnFault[]): boolean {
    return this.#active().some(
      ({ probes, ownFault }) =>
        ownFault && faults.includes(ownFault) && probes.some(({ id }) => id === probeId),
    )
  }

  peersOf = (probeId: string) =>
    peersOf(
      probeId,
      this.#fleet.probes.map(({ id, domain, provider }) => ({
        ...domain,
        probe_id: id,
        address: `${id}@${domain.return_domain}`,
        has_relay: provider !== null,
        uses_account: provider !== null,
        lost: false,
      })),
    )

  resolves = (id: string): boolean => !this.has(id, 'uplink', 'resolver')
  sends = (id: string): boolean =>
    this.resolves(id) && !this.has(id, 'port_25') && this.#probeOf(id).hasPort25
  dialogueMs = (): number => this.#random.lognormal(400, 0.6)

  session(from: string, to: string): PeerResponse {
    if (!this.resolves(from)) return 'not_tried'
    const answers = this.has(from, 'intercepted') || (this.sends(from) && this.#takesMail(to))
    const mx = this.has(to, 'return_zone') ? 'not_found' : answers ? 'answered' : 'silent'
    const memory = this.#memoryOf(from)
    if (memory.seen.get(to)?.mx !== mx) memory.seen.set(to, { mx, sinceMs: this.#events.nowMs })
    if (mx === 'answered') memory.port25Ms = this.#events.nowMs
    return mx === 'not_found' ? 'not_tried' : mx
  }

  exchange(from: string, to: string): PeerResponse {
    const delivers = (sender: string, recipient: string) => {
      const isDelivered =
        (this.sends(sender) || (this.#probeOf(sender).provider !== null && this.resolves(sender))) &&
        !this.has(sender, 'intercepted', 'account') &&
        !this.has(recipient, 'return_zone', 'account', 'uplink') &&
        this.#takesMail(recipient)
      if (isDelivered) this.mailArrived(recipient)
      return isDelivered
    }
    return delivers(from, to) && delivers(to, from) ? 'answered' : 'silent'
  }

  mailArrived(probeId: string): void {
    this.#memoryOf(probeId).mailMs = this.#events.nowMs
  }

  toCustomer({ probeId, monitorId }: CustomerMail, nowMs: number, budgetMs: number): Carried {
    const monitor = this.#fleet.monitors.find(({ id }) => id === monitorId) as Monitor
    const outage = this.#active().find(({ monitors }) => monitors.includes(monitor))
    const fault = outage?.fault
    const { provider, domain } = this.#probeOf(probeId)
    const server = serverOf(monitor)
    const back = this.#backFrom(fault, nowMs)
    if (provider !== null) {
      // The relay queues a message that the server does not take yet.
      const isQueued = this.#failureOf(monitor, provider)?.permanent === false
      const retryMs = Math.max(outage?.toMs ?? 0, nowMs + this.#random.between(5, 20) * 60_000)
      return this.#relayed(
        probeId,
        domain.relay ?? '',
        nowMs,
        isQueued ? this.#backFrom(undefined, retryMs) : back,
      )
    }
    const isUnverified = monitor.server.verifies && this.#seemsMissing(probeId)
    const failure =
      this.#ownFailure(probeId, server, fault) ??
      this.#failureOf(monitor, probeId) ??
      failureAt(isUnverified ? 'refused' : undefined, server)
    return this.#direct(probeId, { nowMs, budgetMs }, failure, back, server)
  }

  /** A filter answers only after the message, which this question does not send. */
  askMx(probeId: string, address: string): ReturnType<typeof answerOf> | 'accepts' {
    const monitor = this.#fleet.monitors.find(({ domain }) => address.endsWith(`@${domain}`)) as Monitor
    if (!this.sends(probeId)) return undefined
    const failure = this.#failureOf(monitor, probeId)
    const isLater = ['data', 'accept'].includes(failure?.detail.stage ?? '')
    return failure === undefined || isLater ? 'accepts' : answerOf(failure, 'open')
  }

  #failureOf(monitor: Monitor, sender: string): Failure | undefined {
    const { nowMs } = this.#events
    const cause = this.#active().find(
      ({ monitors, delay }) => monitors.includes(monitor) || delay?.server === monitor.server,
    )
    const { fault, delay, deferral } = cause ?? {}
    if (delay?.greylistMs === null) return failureAt('closed', serverOf(monitor))
    const isGreylisted =
      delay && nowMs < this.#greylist.getOrInsert(`${sender} ${monitor.id}`, nowMs) + delay.greylistMs
    if (deferral && (isGreylisted || fault === 'deferred')) return deferredWith(deferral, serverOf(monitor))
    return failureAt(fault, serverOf(monitor))
  }

  /** Servers remember a missing name for a part of the longest usual time. */
  #seemsMissing(probeId: string): boolean {
    const { nowMs } = this.#events
    return this.causes.some(
      ({ probes, ownFault, fromMs, toMs }) =>
        ownFault === 'return_zone' &&
        probes.some(({ id }) => id === probeId) &&
        fromMs <= nowMs &&
        nowMs < toMs + (toMs % (dnsCacheMs / 2)),
    )
  }

  /** A probe with a relay sends its self-checks to itself. */
  toReference(nowMs: number, budgetMs: number, _reaches: boolean, probeId: string): Carried {
    const { provider, domain } = this.#probeOf(probeId)
    const back = this.#backFrom(undefined, nowMs)
    if (provider !== null) return this.#relayed(probeId, domain.relay ?? '', nowMs, back)
    const server = { mx: 'mx.reference.example', address: '93.184.216.200' }
    const fault = this.#active().some(({ at }) => at === 'reference') ? 'dropped' : undefined
    const failure = this.#ownFailure(probeId, server, fault) ?? failureAt(fault, server)
    return this.#direct(probeId, { nowMs, budgetMs }, failure, back, server)
  }

  healthOf({ id, provider, domain }: Probe, checks: Omit<PeerChecks, 'peers'>): Partial<Health> {
    const { mailMs, port25Ms, relayFails, seen } = this.#memoryOf(id)
    const agoS = (atMs: number) => Math.floor((this.#events.nowMs - atMs) / 1000)
    const peers = [...seen].map(([probe_id, { mx, sinceMs }]) => ({ probe_id, mx, for_s: agoS(sinceMs) }))
    const zone =
      this.has(id, 'return_zone') && this.#active().find(({ ownFault }) => ownFault === 'return_zone')
    // The probe looks its domain up once a minute, and this is the worst case.
    const missingS = zone ? agoS(zone.fromMs) - 60 : -1
    const inbox_ok = !this.has(id, 'account')
    return {
      inbox_ok,
      inbox_source: !inbox_ok ? null : provider ? { kind: 'mailbox', host: provider } : { kind: 'listener' },
      abilities: {
        return_mail: true,
        relay: domain.relay ?? null,
        relay_problem: relayFails ? 'It fails' : null,
        port_25: 'unknown',
      },
      traffic: { mail_ago_s: mailMs ? agoS(mailMs) : null, port_25_ago_s: port25Ms ? agoS(port25Ms) : null },
      peer_checks: { ...checks, peers },
      ...(missingS >= 0 && { return_domain_missing_s: missingS }),
    }
  }

  #ownFailure(probeId: string, server: ResultDetail, fault: ServerFault | undefined): Failure | undefined {
    if (!this.resolves(probeId)) return noDns
    if (fault === 'no_name' || fault === 'no_dns') return undefined
    if (this.has(probeId, 'port_25')) return failureAt('dropped', server)
    return this.has(probeId, 'intercepted') ? failureAt('refused', server) : undefined
  }

  #direct(
    probeId: string,
    { nowMs, budgetMs }: { nowMs: number; budgetMs: number },
    failure: Failure | undefined,
    back: Homecoming[],
    detail: ResultDetail,
  ): Carried {
    const endsMs = nowMs + Math.min(budgetMs, failure?.silent ? connectMs : this.dialogueMs())
    if (failure?.outcome !== 'dns' && failure?.outcome !== 'unreachable')
      this.#memoryOf(probeId).port25Ms = nowMs
    const isLost = failure !== undefined || this.has(probeId, 'return_zone')
    return { endsMs, failure: failure ?? null, back: isLost ? [] : back, fault: false, detail }
  }

  #relayed(probeId: string, relay: string, nowMs: number, back: Homecoming[]): Carried {
    const fails = this.has(probeId, 'account', 'uplink')
    this.#memoryOf(probeId).relayFails = fails
    const failure = fails ? failing('not_run', true, { relay, stage: 'relay_login' }) : null
    return {
      endsMs: nowMs + this.dialogueMs(),
      failure,
      back: fails ? [] : back,
      fault: false,
      detail: { relay },
    }
  }

  #backFrom(fault: ServerFault | undefined, sentMs: number): Homecoming[] {
    const atMs = sentMs + 2000 + this.#random.lognormal(2000, 0.5)
    if (fault === 'swallowed') return []
    if (fault !== undefined) return [{ atMs, kind: fault === 'blocked' ? 'policy_bounce' : 'bounce' }]
    return [{ atMs, kind: 'returned', stamp: { stampMs: Math.floor(atMs - 1000), clockSuspect: false } }]
  }

  /** Whether the MX of the probe's return address answers. */
  #takesMail(probeId: string): boolean {
    const { provider } = this.#probeOf(probeId)
    return provider === null
      ? !this.has(probeId, 'uplink', 'inbox')
      : !this.#active().some((cause) => cause.provider === provider)
  }

  #active = (): Cause[] =>
    this.causes.filter(({ fromMs, toMs }) => fromMs <= this.#events.nowMs && this.#events.nowMs < toMs)
  #probeOf = (probeId: string) => this.#fleet.probes.find(({ id }) => id === probeId) as Probe
  #memoryOf = (probeId: string) => this.#memories.get(probeId) as Memory
}
