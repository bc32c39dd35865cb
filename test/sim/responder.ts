/**
 * The customer's responder: the rules of responder/decide.ts with a simulated clock and state. Keys, MIME and
 * files are not simulated, so every message counts as authentic.
 */
import { dayMs, hourMs } from '../../common/durations.ts'
import { type Genuine, type Memory, type Stamping, stampFor } from '../../responder/decide.ts'
import { isActive, type Trouble, type WorldSetting } from './setting.ts'

/** The parts of a test message that a responder reads. */
export type TestMail = { tid: string; probeId: string; window: { iat: number; exp: number } }

/** Like responder/memory.ts without a usable directory: every message counts as the first copy. */
const noMemory: Memory = { firstStamp: (_, stampMs) => stampMs, countAnswer: () => 1 }
/** A probe's certificate is valid for 14 days and renewed after 7. */
const certifiedS = (7 * dayMs) / 1000

/** The responder's clock at a given moment. It drifts, may be wrong, and is stepped by faults. */
export const responderClockMs = (
  setting: WorldSetting,
  troubles: readonly Trouble[],
  atMs: number,
): number => {
  const { driftPpm, aheadMs } = setting.responder
  const set = troubles.flatMap((trouble) =>
    trouble.kind === 'responder_clock' && isActive(trouble, atMs) ? [trouble.byMs] : [],
  )
  const aheadNowMs =
    aheadMs + ((atMs - setting.startMs) * driftPpm) / 1e6 + set.reduce((sum, byMs) => sum + byMs, 0)
  return Math.floor(atMs + aheadNowMs)
}

export class SimResponder {
  /** The true time of each delivery, by test id. */
  readonly deliveries = new Map<string, number[]>()
  readonly #setting: WorldSetting
  readonly #troubles: () => readonly Trouble[]
  readonly #stamps = new Map<string, { atMs: number; stampMs: number }>()
  readonly #answers = new Map<string, number>()

  constructor(setting: WorldSetting, troubles: () => readonly Trouble[]) {
    this.#setting = setting
    this.#troubles = troubles
  }

  /** Returns null if the probe's budget is spent. */
  answer({ tid, probeId, window }: TestMail, atMs: number): Stamping | null {
    const deliveries = this.deliveries.get(tid)
    if (deliveries === undefined) this.deliveries.set(tid, [atMs])
    else deliveries.push(atMs)
    const certificate = { sub: probeId, nbf: window.iat - certifiedS, exp: window.iat + certifiedS }
    const genuine: Genuine = { certificate, token: { tid, rcpt: 'target', ...window } }
    return (
      stampFor(genuine, responderClockMs(this.#setting, this.#troubles(), atMs), this.#memoryAt(atMs)) ?? null
    )
  }

  /** Drops the state of old tests, which is never needed again. */
  forget(): void {
    this.deliveries.clear()
    this.#stamps.clear()
    this.#answers.clear()
  }

  /** An entry is lost if a `responder_state` fault has occurred since it was stored. */
  #memoryAt(atMs: number): Memory {
    const lost = this.#troubles().filter(({ kind, fromMs }) => kind === 'responder_state' && fromMs <= atMs)
    if (lost.some(({ toMs }) => atMs < toMs)) return noMemory
    return {
      firstStamp: (tid, stampMs) => {
        const known = this.#stamps.get(tid)
        if (known !== undefined && !lost.some(({ toMs }) => toMs > known.atMs)) return known.stampMs
        this.#stamps.set(tid, { atMs, stampMs })
        return stampMs
      },
      countAnswer: (budget, nowMs) => {
        const key = `${budget} ${Math.floor(nowMs / hourMs)}`
        const count = (this.#answers.get(key) ?? 0) + 1
        this.#answers.set(key, count)
        return count
      },
    }
  }
}
