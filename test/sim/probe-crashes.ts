/**
 * Chooses where simulated probes crash between recording an action and performing it. Crashes are about
 * equally frequent at every point, although probes pass some points far less often.
 */
import { secondMs } from '../../common/durations.ts'
import { type CrashPoint, crashPoints } from './life.ts'
import { Random } from './random.ts'
import type { Trouble } from './setting.ts'

export type CrashCounts = Record<CrashPoint, number>

/**
 * A test passes `commit` four times and most points once or twice. The heavily weighted points are reached
 * only for lost, late or requested messages.
 */
const weights: Partial<Record<CrashPoint, number>> = {
  commit: 0.5,
  begun: 2,
  sent: 2,
  markReturned: 10,
  noted: 10,
  saveSequence: 8,
  dropSequence: 40,
  'job taken': 20,
}
/**
 * The crash probability per point. A test passes about twenty. Most worlds have few crashes or none, because
 * with constant crashes the maximum time to alert rarely counts from the outage's start.
 */
const chances = [0, 0, 0, 0, 1 / 5000, 1 / 5000, 1 / 1000, 1 / 250]

export const emptyCrashCounts = (): CrashCounts =>
  Object.fromEntries(crashPoints.map((point) => [point, 0])) as CrashCounts

export class ProbeCrashes {
  readonly counts = emptyCrashCounts()
  /** Probes crash only before this time, so that none does during setup and each problem period settles. */
  untilMs = Number.NEGATIVE_INFINITY
  readonly #random: Random
  readonly #chance: number

  /** A null `random` disables these crashes. */
  constructor(random: Random | null) {
    this.#random = random ?? new Random(0n)
    this.#chance = random?.pick(chances) ?? 0
  }

  /** Returns the crash that happens at this point, or null if the probe continues. */
  strike(probe: string, point: CrashPoint, nowMs: number): Extract<Trouble, { kind: 'crash' }> | null {
    if (this.#chance === 0 || nowMs >= this.untilMs) return null
    if (!this.#random.chance(this.#chance * (weights[point] ?? 1))) return null
    this.counts[point] += 1
    const reboot = this.#random.chance(0.2)
    const toMs = Math.round(nowMs + this.#random.spread(secondMs, 600 * secondMs))
    return { kind: 'crash', probe, reboot, at: point, fromMs: nowMs, toMs }
  }
}
