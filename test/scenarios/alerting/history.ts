/** A random history for the alerting engine, generated from one seed: the participants and their events. */
import { hourMs, minuteMs } from '../../../common/durations.ts'
import type { Policy } from '../../../coordinator/core/alerting/inputs.ts'
import type { ChannelKind } from '../../../coordinator/core/notifications/channels.ts'
import { Random } from '../../sim/random.ts'

export const startMs = Date.UTC(2026, 10, 23)
const troubleMs = 6 * hourMs
/** Nothing happens in the last hours, so that everything can settle. */
export const endMs = startMs + troubleMs + 3 * hourMs
export const graceMs = 7 * minuteMs
export const team = 'team'
export const owners = ['acme', 'beta', team]

export type Span = { from: number; to: number }
export type Monitor = {
  id: string
  customer: string
  system: string | null
  server: string | null
  policies: Record<string, string>
}
/** `acknowledged` is keyed by owner. A past outage becomes known at `from`, which equals `to`. */
export type Outage = Span & { id: string; monitor: Monitor; acknowledged: Record<string, number> }
export type Place = { channel: ChannelKind; address: string }
/** The versions of an edited value, oldest first. */
export type Versions<T> = { at: number; value: T }[]
export type Person = { id: string; owner: string; places: Versions<Place[]> }
/** `known`: when it was entered. */
export type Shift = Span & { owner: string; person: string; known: number }
export type Fault = Span & { address: string; how: 'unavailable' | 'refused' | 'unknown' }

export const versionAt = <T>(versions: Versions<T>, at: number): Versions<T>[number] => {
  const version = versions.findLast((one) => one.at <= at)
  if (version === undefined) throw new Error('there is no version yet')
  return version
}
export const covers = ({ from, to }: Span, at: number): boolean => from <= at && at < to

export type History = ReturnType<typeof drawHistory>

export function drawHistory(seed: number) {
  const random = new Random(BigInt(seed))
  const some = <T>(low: number, high: number, draw: (index: number) => T): T[] =>
    Array.from({ length: random.whole(low, high) }, (_, index) => draw(index))
  const time = () => startMs + random.whole(1, troubleMs / 1000) * 1000
  const span = (from: number, minutesMax: number): Span => ({
    from,
    to: from + random.whole(20, minutesMax * 60) * 1000,
  })
  const versions = <T>(editsMax: number, draw: (index: number) => T): Versions<T> =>
    [startMs, ...some(0, editsMax, time).toSorted((a, b) => a - b)].map((at, index) => ({
      at,
      value: draw(index),
    }))

  const people = owners.flatMap((owner) =>
    some(2, 3, (index): Person => {
      const id = `${owner}-person${index}`
      const channels = random.pick<ChannelKind[]>([
        ['sms'],
        ['ntfy'],
        ['voice'],
        ['voice', 'ntfy'],
        ['sms', 'email'],
        ['webhook'],
      ])
      return {
        id,
        owner,
        places: versions(1, (edit) =>
          channels.map((channel) => ({ channel, address: `${id} ${channel} ${edit}` })),
        ),
      }
    }),
  )
  const personOf = (owner: string) => random.pick(people.filter((one) => one.owner === owner)).id
  const drawPolicy = (owner: string, id: string): Policy => ({
    id,
    steps: some(1, 3, (step) => ({
      after_s: random.pick(step === 0 ? [0, 0, 0, 120] : [0, 60, 600, 1200]),
      ...(random.chance(0.4)
        ? { contact_ids: [], schedule_ids: [owner] }
        : { contact_ids: [personOf(owner)] }),
    })),
    repeat: random.pick([0, 0, 2]),
    repeat_until_acknowledged: random.chance(0.3),
    remind_after_s: random.pick([null, 1800]),
  })
  const policies = new Map<string, { owner: string; versions: Versions<Policy> }>(
    owners.flatMap((owner) =>
      ['a', 'b'].map(
        (name) =>
          [
            `${owner}-${name}`,
            { owner, versions: versions(1, () => drawPolicy(owner, `${owner}-${name}`)) },
          ] as const,
      ),
    ),
  )
  const isOneServer = random.chance(0.4)
  const monitors = owners.slice(0, 2).flatMap((customer) =>
    some(
      2,
      5,
      (index): Monitor => ({
        id: `${customer}_${index}`,
        customer,
        system: random.pick([null, `${customer}-system`]),
        server: isOneServer ? 'mx1' : random.pick([null, 'mx1', 'mx2']),
        policies: Object.fromEntries(
          [customer, team].flatMap((owner) =>
            random.chance(0.8) ? [[owner, `${owner}-${random.pick(['a', 'a', 'b'])}`]] : [],
          ),
        ),
      }),
    ),
  )
  // Half of the outages come in bursts, so that groups form.
  const storms = some(1, 3, time)
  /** Short outages in quick succession, of which some are acknowledged. The last may be for good. */
  const flaps = (monitor: Monitor): Outage[] => {
    const count = random.whole(3, 7)
    let freeMs = Math.min(random.pick(storms), startMs + troubleMs - 2 * hourMs)
    return Array.from({ length: count }, (_, index) => {
      const { from, to } = span(span(freeMs, random.pick([2, 2, 20])).to, 6)
      freeMs = to
      const acknowledging = [monitor.customer, team].filter(() => random.chance(0.25))
      return {
        id: `${monitor.id}#${index}`,
        monitor,
        from,
        to: index === count - 1 && random.chance(0.4) ? Number.POSITIVE_INFINITY : to,
        acknowledged: Object.fromEntries(acknowledging.map((owner) => [owner, to - 1000])),
      }
    })
  }
  const outages = monitors.flatMap((monitor) => {
    if (random.chance(0.2)) return flaps(monitor)
    const begins = some(0, 4, () =>
      random.chance(0.5) ? random.pick(storms) + random.whole(0, 900) * 1000 : time(),
    )
    let freeMs = 0
    return begins
      .toSorted((a, b) => a - b)
      .flatMap((from, index): Outage[] => {
        if (from <= freeMs) return []
        const to = random.pick([
          from,
          Number.POSITIVE_INFINITY,
          ...[5, 5, 40, 40, 40, 150, 150].map((max) => span(from, max).to),
        ])
        freeMs = to
        const acknowledged = [monitor.customer, team]
          .map((owner) => [owner, span(from, 60).to] as const)
          .filter(([, at]) => at < to && random.chance(0.3))
        return [
          { id: `${monitor.id}#${index}`, monitor, from, to, acknowledged: Object.fromEntries(acknowledged) },
        ]
      })
  })
  const shifts = owners.flatMap((owner) => {
    const handovers = [startMs, ...some(1, 5, time).toSorted((a, b) => a - b), endMs + hourMs]
    return handovers.slice(1).flatMap((to, index): Shift[] => {
      const from = handovers[index] ?? startMs
      // Some gaps remain, and some are filled after they have begun.
      const known = random.pick([
        startMs,
        startMs,
        startMs,
        Number.POSITIVE_INFINITY,
        Math.min(span(from, 60).to, to),
      ])
      return known < to ? [{ owner, person: personOf(owner), from, to, known }] : []
    })
  })
  const addresses = people.flatMap(({ places }) =>
    places.flatMap(({ value }) => value.map(({ address }) => address)),
  )
  // Some outages take an owner's channels with them.
  const sharedFaults = outages
    .filter(({ to }) => to < startMs + troubleMs && random.chance(0.04))
    .flatMap(({ monitor, from, to }) => {
      const how = random.pick(['unavailable', 'refused'] as const)
      return addresses
        .filter((address) => address.startsWith(monitor.customer))
        .map((address): Fault => ({ from, to: to + minuteMs, address, how }))
    })
  return {
    people,
    policies,
    monitors,
    outages,
    shifts,
    isOneServer,
    maintenance: some(0, 2, () => ({ ...span(time(), 60), monitor: random.pick(monitors).id })),
    massOutages: some(0, 1, () => random.pick(storms)).map(
      (from): Span => ({ from, to: from + 3 * minuteMs }),
    ),
    faults: some(
      0,
      8,
      (): Fault => ({
        ...span(random.chance(0.5) ? random.pick(storms) : time(), 25),
        address: random.pick(addresses),
        how: random.pick(['unavailable', 'refused', 'unknown'] as const),
      }),
    ).concat(sharedFaults),
    /** By owner and affected customer. */
    callsMax: random.pick([2, 5, 100]),
    random,
  }
}
