/**
 * Draws from the seed what is killed when, and how each mail system breaks. With real processes, the same
 * plan still leads to a different history each time.
 */
import type { Random } from '../../sim/random.ts'

export type Target = 'a' | 'b' | 'both' | 'probe' | 'database'

export type Blow = {
  /** Since the previous kill. */
  pauseMs: number
  target: Target
  /** How long it stays down. */
  downMs: number
}

/** Longer than a session must last before a probe redials without delay, and longer than a step may take. */
const calmMs = { low: 11_000, high: 15_000 }
const burstGapMs = { low: 100, high: 1_600 }
const downMs = { low: 50, high: 2_500 }

const mean = ({ low, high }: { low: number; high: number }): number => (low + high) / 2

/**
 * Coordinators die in bursts, even while they start, and then have some time to show that work continues.
 * `everyMs` is the mean time between two kills.
 */
export function drawBlows(random: Random, kills: number, everyMs: number): Blow[] {
  const perBurst = Math.max(2, Math.round(mean(calmMs) / Math.max(200, everyMs - mean(burstGapMs))))
  const blows: Blow[] = []
  const draw = (target: Target, pause = burstGapMs) => {
    blows.push({
      pauseMs: random.between(pause.low, pause.high),
      target,
      downMs: random.between(downMs.low, downMs.high) * random.next(),
    })
  }
  let killed = 0
  for (let burst = 0; killed < kills; burst++) {
    const size = Math.min(kills - killed, random.whole(Math.ceil(perBurst / 2), Math.floor(perBurst * 1.5)))
    // Every second burst also kills the database, and every third a probe. Two probes offline at once would
    // leave too few independent locations.
    const extras: [number, Target][] = []
    if (burst % 2 === 0) extras.push([random.whole(0, size - 1), 'database'])
    if (burst % 3 === 1) extras.push([random.whole(0, size - 1), 'probe'])
    for (let inBurst = 0; inBurst < size;) {
      const left = size - inBurst
      const both = left >= 2 && random.chance(0.15)
      draw(both ? 'both' : random.pick(['a', 'b']), inBurst === 0 ? calmMs : burstGapMs)
      inBurst += both ? 2 : 1
      for (const [at, target] of extras.splice(0)) {
        if (at < inBurst) draw(target)
        else extras.push([at, target])
      }
    }
    killed += size
  }
  return blows
}

export type Outage = {
  /** How long the mail system works first. */
  afterMs: number
  lastsMs: number
  /** `stop`: nothing listens. `freeze`: it accepts connections but never responds. */
  how: 'stop' | 'freeze'
}

export const drawOutage = (random: Random): Outage => ({
  afterMs: random.between(20_000, 70_000),
  lastsMs: random.between(20_000, 70_000),
  how: random.chance(0.5) ? 'stop' : 'freeze',
})

/** Long enough to outlast a round of the escalation policy, so that the next round falls due. */
export const longOutage: Outage = { afterMs: 30_000, lastsMs: 19 * 60_000, how: 'stop' }
