/**
 * What the promises of all monitors rest on. Every view of a monitor needs it, so it is kept for a few
 * seconds.
 */
import type { Runtime } from '../../../common/runtime.ts'
import type { UnreadSetting } from '../../../common/setting-names.ts'
import type { Reference } from '../../../common/wire/assignment.ts'
import type { Gateway } from '../../channels/sms/gateways/gateway.ts'
import type { Backing } from '../../core/promise/promise.ts'
import { smsWay } from '../../core/sms/way.ts'
import { countedDomains, listOperatorTests, readStuckPages } from '../../store/alerts/sms-way.ts'
import type { Database } from '../../store/db/database.ts'

/** The settings that decide whether anybody is told of an outage. */
export type Setup = {
  publicUrl: string
  references: readonly Reference[]
  /** Where test mails return to, named before the probes are there. */
  returnDomains: readonly string[]
  /** In the order of failover. */
  gateways: readonly Gateway[]
  /** Somebody is watching the terminal, so an SMS printed there has arrived. */
  trial: boolean
  unread: readonly UnreadSetting[]
}

const freshMs = 5_000

export type ReadBacking = () => Promise<Backing>

export function createBacking(
  {
    database,
    runtime,
    operatorPhone,
  }: { database: Database; runtime: Runtime; operatorPhone: string | null },
  setup: Setup,
): ReadBacking {
  let known: { untilMs: number; backing: Promise<Backing> } | null = null
  const readAnew = async (): Promise<Backing> => {
    const { system } = database
    const [tests, stuck, watched_domains] = await Promise.all([
      listOperatorTests(system, operatorPhone),
      readStuckPages(system),
      countedDomains(system),
    ])
    return {
      sms: smsWay(setup, tests, stuck),
      references: setup.references.map(({ address }) => address),
      watched_domains,
    }
  }
  return () => {
    const nowMs = runtime.monotonicMs()
    if (known !== null && nowMs < known.untilMs) return known.backing
    const backing = readAnew()
    known = { untilMs: nowMs + freshMs, backing }
    backing.catch(() => {
      known = null
    })
    return backing
  }
}
