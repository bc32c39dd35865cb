/** What the stages before sending have in common. stages.ts lists them. */
import type { HoldReason } from '../../core/notifications/held.ts'
import type { Transaction } from '../context.ts'

/**
 * `hold`: it goes through the stages again at `until_ms`. `cancel`: it is no longer needed. `fail`: it was
 * needed, so it counts as not delivered. `also` runs in the transaction that stores the stop.
 */
export type Stop = (
  | { action: 'hold'; reason: HoldReason; until_ms: number }
  | { action: 'cancel' | 'fail'; said: string }
) & { also?: (tx: Transaction) => Promise<void> }
