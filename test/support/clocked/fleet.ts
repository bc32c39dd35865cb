/** Probes without a reference server, which report what their peers and their relays do. */
import type { Health } from '../../../common/wire/results.ts'
import type { Json } from '../coordinator/api.ts'
import type { Host } from './host.ts'
import type { ClockedProbe, Ending, MailServer } from './probes.ts'
import { Story } from './story.ts'

/** A probe's own side. A test changes it at any time. */
export type Side = {
  probe: ClockedProbe
  health: Partial<Health>
  ending?: ((server: MailServer) => Ending | undefined) | undefined
}

const healthy: Partial<Health> = {
  inbox_source: { kind: 'listener' },
  abilities: { return_mail: true, relay: null, relay_problem: null, port_25: 'open' },
  traffic: { mail_ago_s: 3600, port_25_ago_s: 3600 },
}

export const withRelay = (relay: string, relay_problem: string | null = null): Partial<Health> => ({
  inbox_source: { kind: 'mailbox', host: relay },
  abilities: { return_mail: true, relay, relay_problem, port_25: 'unknown' },
})

export async function beginFleet(host: Host, regions: readonly string[]) {
  const story = await Story.begin(host, [])
  const sides = new Map<string, Side>()
  const join = async (region: string, health: Partial<Health> = {}): Promise<Side> => {
    const side: Side = { probe: await story.addProbe(region), health }
    side.probe.own = {
      health: () => ({ ...healthy, ...side.health }),
      ending: (server) => side.ending?.(server),
    }
    sides.set(region, side)
    return side
  }
  for (const region of regions) await join(region)
  return {
    story,
    join,
    sides,
    /** A customer with one round trip to `NAME.example`. Returns a way to read that monitor. */
    async watch(name: string, vantages: number, address?: string): Promise<() => Promise<Json>> {
      const target = { address: `scout@${name}.example` }
      const settings = {
        kind: 'roundtrip',
        vantages,
        quorum: Math.min(2, vantages),
        timeout_s: 120,
        slow_s: 60,
      }
      if (address) story.serverOf(`${name}.example`).address = address
      const { monitors } = await story.onboard(name, [{ name, target, ...settings }])
      return () => story.ask('GET', `monitors/${monitors[0].id}`)
    },
    /** Lets time pass, and returns who got which kind of SMS, as in `acme DOWN`, sorted. */
    async alerts(minutes: number): Promise<string[]> {
      const sent = await story.pass(minutes)
      return sent.map((line) => line.replace(/^\d+ (\S+): ([A-Z ]*[A-Z])\b.*/s, '$1 $2')).toSorted()
    },
    fail(names: readonly string[], failure: Ending): void {
      for (const name of names) Object.assign(story.serverOf(`${name}.example`), { isUp: false, failure })
    },
  }
}

export const toCustomers = (alerts: readonly string[]): string[] =>
  alerts.filter((one) => !one.startsWith('operator'))
