/** A coordinator's API and database with a test clock, which one story after another can use. */

import { type Runtime, systemRuntime } from '../../../common/runtime.ts'
import type { Gateway, Sms } from '../../../coordinator/channels/sms/gateways/gateway.ts'
import { addComingWeeks } from '../../../coordinator/store/history/result-weeks.ts'
import { Random } from '../../sim/random.ts'
import { startTestApi } from '../coordinator/api.ts'
import { testSettings } from '../coordinator/settings.ts'
import { clockedDatabase } from '../database/clock.ts'
import { rememberRows } from '../database/rows.ts'
import { loopbackAllowed } from '../notifications/chat-providers.ts'

/** A Monday. The database makes no partitions for a future week. */
export const startMs = Date.UTC(2024, 0, 8)
export const operatorPhone = '+61491570000'

export type Host = Awaited<ReturnType<typeof startHost>>

type Options = { webRoot?: string; publicUrl?: string; references?: [] }

export async function startHost({ references, ...options }: Options = {}) {
  const own = await clockedDatabase()
  const now = { wallMs: startMs, monotonicMs: 0, random: new Random(0n), onSms(_: Sms) {} }
  const runtime: Runtime = {
    ...systemRuntime,
    wallMs: () => now.wallMs,
    monotonicMs: () => now.monotonicMs,
    randomBytes: (length) => Uint8Array.from({ length }, () => now.random.whole(0, 255)),
  }
  const gateway: Gateway = {
    name: 'sms',
    kind: 'http',
    async send(sms) {
      now.onSms(sms)
      return {}
    },
  }
  await own.setClock(startMs)
  await addComingWeeks(own.admin)
  await own.admin`update clock_mark set seen_at = now()`
  const settings = testSettings({
    gateways: [gateway],
    operatorPhone,
    network: loopbackAllowed,
    ...(references && { references }),
  })
  const api = await startTestApi({ ...options, runtime, settings }, own)
  const restoreRows = await rememberRows(own.admin)
  return {
    api,
    now,
    stop: api.stop,
    /** Restores the empty installation. That keeps the plans of its statements, unlike a new database. */
    async reset(seed: number, onSms: (sms: Sms) => void): Promise<void> {
      Object.assign(now, { wallMs: startMs, random: new Random(BigInt(seed)).stream('ids'), onSms })
      now.monotonicMs += 60_000
      await restoreRows()
    },
  }
}
