/** Simulated mail delivery: the outcome of one attempt to send a message, given the active faults. */

import type { ResultDetail } from '../../common/wire/results.ts'
import { timestampedReply } from '../../probe/runner/match-mail.ts'
import type { Failure, Instant, TestEvent } from '../../probe/runner/round-trip-state.ts'
import type { Stamping } from '../../responder/decide.ts'
import { deferredWith } from './deferrals.ts'
import type { Random } from './random.ts'
import { SimResponder, type TestMail } from './responder.ts'
import { isActive, type MailFault, meets, type Trouble, type WorldSetting } from './setting.ts'

/** A message on its way back to the probe. */
export type Homecoming = { atMs: number } & (
  | { kind: 'returned'; stamp: Stamping }
  | { kind: 'echo' | 'bounce' | 'policy_bounce' }
)

/** A test message to the customer, with the region that sends it. */
export type CustomerMail = TestMail & { region: string; monitorId?: string }

export type Carried = {
  /** When the dialogue with the server has ended. */
  endsMs: number
  failure: Failure | null
  back: Homecoming[]
  /** True if mail delivery, rather than the probe, is at fault when this message is not back in time. */
  fault: boolean
  /** The server or relay that took it. */
  detail?: ResultDetail
}

/** Why and when a message was lost or delayed. `mail` means a fault of the kind `mail`. */
export type Loss = { why: 'mail' | 'brownout' | 'chance' | 'greylist'; atMs: number }

type FailureKind = Failure['outcome']
type Blocking = Extract<Trouble, { kind: 'blocked' }>

/** The delay before a mail server retries a failed delivery (Postfix: minimal_backoff_time). */
export const queueRetryMs = 300_000
/** The timeout for a port that drops all packets, unless the attempt has less time left. */
const connectMs = 30_000
/** No healthy round trip takes this long. */
const healthyMsMax = 60_000

const failing = (outcome: FailureKind, permanent: boolean, server_words?: string): Failure => ({
  outcome,
  permanent,
  stages: [],
  detail: server_words === undefined ? {} : { server_words },
})

/**
 * No answer in the available time. If that was short, the attempt counts as cut off by our own deadline
 * (probe/runner/send-mail.ts).
 */
const gaveUp = (budgetMs: number): Failure => ({
  ...failing('unreachable', false),
  ...(budgetMs < connectMs ? { cutOff: true } : {}),
})

/** Converts a returned message into a test event, using the probe's rules. */
export function arrivalOf(home: Homecoming, at: Instant): TestEvent {
  const arrived = { receivedAtWallMs: at.wallMs, receivedAtMonotonicMs: at.monotonicMs, via: 'smtp' } as const
  switch (home.kind) {
    case 'returned':
      return { kind: 'returned', back: timestampedReply(arrived, { ...home.stamp, responderVersion: 'sim' }) }
    case 'echo':
      return { kind: 'echo', back: { at, stampAtMs: null, detail: {} } }
    default:
      return { kind: 'bounce', blocked: home.kind === 'policy_bounce', detail: {} }
  }
}

/** Whether the server is reachable. If so, a policy rejection comes before any other failure. */
const answers = ({ outcome }: Failure): boolean => !['unreachable', 'tls', 'dns'].includes(outcome)

/** Faults in the SMTP dialogue: the resulting failure, and whether the attempt hangs first. */
const dialogueFaults: Partial<Record<MailFault, { failure: Failure; hangs: boolean }>> = {
  dropped: { failure: failing('unreachable', false), hangs: true },
  closed: { failure: failing('unreachable', false), hangs: false },
  refused: { failure: failing('refused', true), hangs: false },
  deferred: { failure: failing('deferred', false, '452 4.3.1 Insufficient system storage'), hangs: false },
  tls: { failure: failing('tls', false), hangs: false },
  auth: { failure: failing('auth', false), hangs: false },
  dns_missing: {
    failure: { ...failing('dns', true), detail: { reason_code: 'no_such_server' } },
    hangs: false,
  },
  dns_silent: { failure: { ...failing('dns', false), silent: true }, hangs: true },
}

export const usualWaitMs = ({ slowness }: Pick<WorldSetting, 'slowness'>, random: Random): number =>
  slowness === undefined ? 0 : slowness.delayMs + random.between(0, slowness.pollMs)

export class MailWorld {
  readonly responder: SimResponder
  /** The loss of each test's last attempt, by test id. */
  readonly losses = new Map<string, Loss>()
  readonly #setting: WorldSetting
  readonly #random: Random
  readonly #troubles: () => readonly Trouble[]
  /** For each probe, when the server first saw its messages and whether it has passed greylisting. */
  readonly #greylist = new Map<string, { firstMs: number; passed: boolean }>()

  constructor(setting: WorldSetting, random: Random, troubles: () => readonly Trouble[]) {
    this.#setting = setting
    this.#random = random
    this.#troubles = troubles
    this.responder = new SimResponder(setting, troubles)
  }

  forgetGreylist(): void {
    this.#greylist.clear()
  }

  /** Marks the probe as a long-standing sender that has passed greylisting. */
  knows(probeId: string): void {
    this.#greylist.set(probeId, { firstMs: 0, passed: true })
  }

  /** `reaches` is false if the probe's uplink is down. */
  toCustomer(mail: CustomerMail, nowMs: number, budgetMs: number, reaches: boolean): Carried {
    this.losses.delete(mail.tid)
    const hung = {
      endsMs: nowMs + Math.min(budgetMs, connectMs),
      failure: gaveUp(budgetMs),
      back: [],
      fault: true,
    }
    if (!reaches) return { ...hung, fault: false }
    const fault = this.#faultAt(nowMs, mail.region)
    const { deferral } = this.#setting
    const broken = fault === null ? undefined : dialogueFaults[fault]
    const tookMs = Math.min(budgetMs, this.#lasting(this.#setting.pace.dialogue))
    const blocked = this.#blocking(nowMs, mail.region)
    if (blocked !== undefined && (broken === undefined || answers(broken.failure)))
      return this.#refusedByPolicy(blocked.way, nowMs + tookMs)
    if (broken !== undefined) {
      this.#lose(mail, 'mail', nowMs)
      if (fault === 'dropped') return hung
      return {
        endsMs: broken.hangs ? hung.endsMs : nowMs + tookMs,
        failure: fault === 'deferred' && deferral ? deferredWith(deferral) : broken.failure,
        back: [],
        fault: true,
      }
    }
    if (this.#active('restart', nowMs)?.closes) {
      this.#lose(mail, 'chance', nowMs)
      return { endsMs: nowMs + tookMs, failure: failing('unreachable', false), back: [], fault: true }
    }
    if (this.#random.chance(this.#setting.chances.hiccup)) {
      this.#lose(mail, 'chance', nowMs)
      return hung
    }
    const greylisting = this.#greylisted(mail.probeId, nowMs)
    const endsMs = nowMs + tookMs
    if (greylisting !== null) {
      this.#lose(mail, 'greylist', nowMs)
      return { endsMs, failure: greylisting, back: [], fault: true }
    }
    const back = this.#journey(mail, endsMs)
    const [first] = back
    return {
      endsMs,
      failure: null,
      back,
      fault: first?.kind !== 'returned' || first.atMs > endsMs + healthyMsMax,
    }
  }

  /** Sends a self-check to a reference server. */
  toReference(nowMs: number, budgetMs: number, reaches: boolean): Carried {
    const out =
      !reaches ||
      this.#troubles().some((trouble) => trouble.kind === 'references' && isActive(trouble, nowMs))
    if (out)
      return {
        endsMs: nowMs + Math.min(budgetMs, connectMs),
        failure: failing('unreachable', false),
        back: [],
        fault: false,
      }
    const endsMs = nowMs + Math.min(budgetMs, this.#lasting(this.#setting.pace.dialogue))
    const thereMs = endsMs + this.#leg()
    const stamp = { stampMs: Math.floor(thereMs), clockSuspect: false }
    return {
      endsMs,
      failure: null,
      back: [{ atMs: thereMs + this.#leg(), kind: 'returned', stamp }],
      fault: false,
    }
  }

  /** A policy rejection says nothing about the health of the customer's mail system. */
  #refusedByPolicy(way: Blocking['way'], endsMs: number): Carried {
    if (way !== 'bounced')
      return { endsMs, failure: failing('blocked', way === 'refused'), back: [], fault: false }
    return {
      endsMs,
      failure: null,
      back: [{ atMs: endsMs + this.#leg() + this.#leg(), kind: 'policy_bounce' }],
      fault: false,
    }
  }

  #journey(mail: CustomerMail, acceptedMs: number): Homecoming[] {
    const { chances } = this.#setting
    const glitch = this.#takeGlitch(mail.probeId, acceptedMs)
    if ((glitch !== undefined && glitch.lateMs === null) || this.#random.chance(chances.lost)) {
      this.#lose(mail, 'chance', acceptedMs)
      return []
    }
    const lateMs =
      glitch?.lateMs ?? (this.#random.chance(chances.late) ? this.#random.spread(120_000, 86_400_000) : 0)
    const dueMs = acceptedMs + this.#leg() + lateMs + usualWaitMs(this.#setting, this.#random)
    const deferredMs = this.#active('restart', dueMs)
      ? this.#random.between(queueRetryMs, 2 * queueRetryMs)
      : 0
    const slowMs = this.#active('slow', acceptedMs)?.byMs ?? 0
    const delayMs = lateMs + deferredMs + slowMs
    const thereMs = dueMs + deferredMs + slowMs
    const brownout = this.#troubles().find(
      (trouble) => trouble.kind === 'brownout' && isActive(trouble, thereMs),
    )
    if (delayMs > 0) this.#lose(mail, 'chance', acceptedMs)
    if (brownout?.kind === 'brownout' && this.#random.chance(brownout.share)) {
      this.#lose(mail, 'brownout', thereMs)
      return []
    }
    if (delayMs < this.#setting.rules.timeout_s * 1000 && this.#faultAt(thereMs, mail.region) !== null)
      this.#lose(mail, 'mail', thereMs)
    const again = this.#random.chance(chances.doubled) ? this.#random.pick(['delivered', 'returned']) : null
    const laterMs = again === null ? 0 : this.#random.spread(10, 3_600_000)
    const copies = again === 'delivered' ? [thereMs, thereMs + laterMs] : [thereMs]
    // A queued message may be overtaken by its own duplicate.
    const inTurn = copies.map((atMs) => this.#releasedMs(atMs, mail.region)).sort((a, b) => a - b)
    const homes = inTurn.flatMap((atMs) => this.#deliver(mail, atMs))
    return again === 'returned'
      ? [...homes, ...homes.map((home) => ({ ...home, atMs: home.atMs + laterMs }))]
      : homes
  }

  #lose(mail: CustomerMail, why: Loss['why'], atMs: number): void {
    this.losses.set(mail.tid, { why, atMs })
  }

  /** A held message waits until no fault holds it any more. */
  #releasedMs(atMs: number, region: string): number {
    let releasedMs = atMs
    while (this.#faultAt(releasedMs, region) === 'held')
      releasedMs = this.#heldUntil(releasedMs, region) + this.#random.between(0, 60_000)
    return releasedMs
  }

  /** Delivers one copy to the customer, and returns what comes back. */
  #deliver(mail: CustomerMail, atMs: number): Homecoming[] {
    const backMs = atMs + this.#leg()
    switch (this.#faultAt(atMs, mail.region)) {
      case 'swallowed':
        return []
      case 'bounced':
        return [{ atMs: backMs + this.#random.between(0, 10_000), kind: 'bounce' }]
      case 'unstamped':
        return [{ atMs: backMs, kind: 'echo' }]
      case 'return_lost':
        this.#answer(mail, atMs, backMs)
        return []
      case 'return_held':
        return this.#answer(mail, atMs, this.#heldUntil(atMs, mail.region) + this.#random.between(0, 60_000))
      default:
        return this.#answer(mail, atMs, backMs)
    }
  }

  /** The responder receives the message at `atMs`, and its reply reaches the probe at `homeMs`. */
  #answer(mail: CustomerMail, atMs: number, homeMs: number): Homecoming[] {
    const stamp = this.responder.answer(mail, atMs)
    return stamp === null ? [] : [{ atMs: homeMs, kind: 'returned', stamp }]
  }

  #faultAt(atMs: number, region: string): MailFault | null {
    return this.#fault(atMs, region)?.fault ?? null
  }

  #fault(atMs: number, region: string) {
    for (const trouble of this.#troubles()) {
      if (trouble.kind === 'mail' && isActive(trouble, atMs) && meets(trouble, region)) return trouble
    }
    return null
  }

  #active<K extends Trouble['kind']>(kind: K, atMs: number) {
    return this.#troubles().find(
      (trouble): trouble is Extract<Trouble, { kind: K }> => trouble.kind === kind && isActive(trouble, atMs),
    )
  }

  #blocking(atMs: number, region: string): Blocking | undefined {
    return this.#troubles().find(
      (trouble): trouble is Blocking =>
        trouble.kind === 'blocked' && isActive(trouble, atMs) && meets(trouble, region),
    )
  }

  #heldUntil(atMs: number, region: string): number {
    return this.#fault(atMs, region)?.toMs ?? atMs
  }

  #takeGlitch(probeId: string, atMs: number): { lateMs: number | null } | undefined {
    const glitch = this.#troubles().find(
      (trouble) => trouble.kind === 'glitch' && trouble.probe === probeId && isActive(trouble, atMs),
    )
    if (glitch?.kind !== 'glitch') return undefined
    // A glitch affects only one message.
    glitch.toMs = atMs
    return { lateMs: glitch.lateMs }
  }

  #greylisted(probeId: string, nowMs: number): Failure | null {
    const { greylistMs, deferral = { stage: 'rcpt', server_words: '451 4.7.1 Try again later' } } =
      this.#setting
    if (greylistMs === null) return null
    const seen = this.#greylist.get(probeId) ?? { firstMs: nowMs, passed: false }
    if (!seen.passed) seen.passed = nowMs - seen.firstMs >= greylistMs
    this.#greylist.set(probeId, seen)
    return seen.passed ? null : deferredWith(deferral)
  }

  #leg = (): number => this.#lasting(this.#setting.pace.leg)
  #lasting = ({ median, sigma }: { median: number; sigma: number }): number =>
    sigma === 0 ? median : this.#random.lognormal(median, sigma)
}
