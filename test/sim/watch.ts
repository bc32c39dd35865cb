/**
 * Which probes could see and report an outage, and from when: the real preconditions of the maximum time to
 * alert.
 */
import { isActive, meets, type Trouble, type WorldSetting } from './setting.ts'

/** The probes that could see and report an outage from `fromMs` on, each with its phase in the interval. */
export type Watch = {
  fromMs: number
  coordinating: boolean
  healthy: { probeId: string; startsMs: number }[]
}

/** Adds the entry only if it differs from the last one. */
export function addWatch(watches: Watch[], watch: Watch): void {
  const last = watches.at(-1)
  const same =
    last !== undefined && last.coordinating === watch.coordinating && sameHealthy(last.healthy, watch.healthy)
  if (!same) watches.push(watch)
}

/** Whether a fault keeps the probe from reporting, or its results from counting. */
export function isImpaired(
  setting: WorldSetting,
  troubles: readonly Trouble[],
  probeId: string,
  nowMs: number,
): boolean {
  return troubles.some((trouble) => {
    if (trouble.kind === 'blocked')
      return isActive(trouble, nowMs) && meets(trouble, regionOf(setting, probeId))
    if (!('probe' in trouble) || trouble.probe !== probeId || trouble.kind === 'glitch') return false
    const afterMs = trouble.kind === 'clock' ? clockAfterMs(trouble.byMs, setting) : 0
    return trouble.fromMs <= nowMs && nowMs < trouble.toMs + afterMs
  })
}

const regionOf = ({ probes }: WorldSetting, probeId: string): string =>
  probes.find(({ id }) => id === probeId)?.domain.region ?? ''

/**
 * After a clock step, a probe counts as healthy again once its slots run evenly and old timestamps have
 * passed.
 */
export const clockAfterMs = (byMs: number, { rules }: WorldSetting): number =>
  Math.abs(byMs) + rules.period_s * 1000

/** Drift moves the starts by less than this, which does not count as a change. */
const sameStartMs = 500
const sameHealthy = (a: Watch['healthy'], b: Watch['healthy']): boolean =>
  a.length === b.length &&
  a.every(
    ({ probeId, startsMs }, index) =>
      b[index]?.probeId === probeId && Math.abs(b[index].startsMs - startsMs) < sameStartMs,
  )
