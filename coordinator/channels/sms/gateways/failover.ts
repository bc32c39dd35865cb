/** Tries the gateways in their order until one accepts. */

import { errorMessage, isMailscoutError } from '../../../../common/errors.ts'
import type { Runtime } from '../../../../common/runtime.ts'
import { storable, storableText } from '../../../../common/storable.ts'
import type { AttemptOutcome, Cause } from '../../../core/notifications/blame.ts'
import type { Acceptance } from '../../http/verdict.ts'
import type { Gateway, Sms } from './gateway.ts'
import { Rejection } from './rejection.ts'

export type Attempt = {
  readonly gateway: string
  readonly outcome: AttemptOutcome
  readonly durationMs: number
  readonly error?: string
  readonly cause?: Cause
}

export type Delivery =
  | (Acceptance & { readonly outcome: 'accepted'; readonly gateway: string; readonly attempts: Attempt[] })
  /** No gateway has the message: each was unreachable or rejected it. */
  | { readonly outcome: 'failed'; readonly attempts: Attempt[] }
  /**
   * `gateway` has queued the message but cannot send it for an unknown time. The caller continues with the
   * remaining gateways, marks the message "(repeat)", and never gives it to that gateway again.
   */
  | { readonly outcome: 'queued'; readonly gateway: string; readonly attempts: Attempt[] }
  /**
   * `gateway` may or may not have the message, and cannot be queried. The caller sends it once more, marked
   * "(repeat)", with that gateway last (`unknownLast`). A duplicate alert is better than none.
   */
  | { readonly outcome: 'unknown'; readonly gateway: string; readonly attempts: Attempt[] }

/** Never throws. Errors are recorded in `attempts`. */
export async function sendThrough(
  gateways: readonly Gateway[],
  message: Sms | ((gateway: Gateway) => Sms),
  { runtime, signal }: { runtime: Runtime; signal?: AbortSignal },
): Promise<Delivery> {
  const attempts: Attempt[] = []
  for (const gateway of gateways) {
    const startedMs = runtime.monotonicMs()
    const note = (outcome: Attempt['outcome'], error?: string, cause?: Cause) => {
      const durationMs = runtime.monotonicMs() - startedMs
      const why = error === undefined ? {} : { error: storableText(error) }
      attempts.push({ gateway: gateway.name, outcome, durationMs, ...why, ...(cause && { cause }) })
    }
    try {
      const sms = typeof message === 'function' ? message(gateway) : message
      const acceptance = await gateway.send(signal === undefined ? sms : { ...sms, signal })
      note('accepted')
      return { outcome: 'accepted', gateway: gateway.name, ...storable(acceptance), attempts }
    } catch (error) {
      const outcome = outcomeOf(error)
      const cause = error instanceof Rejection ? error.about : outcome === 'refused' ? undefined : 'outage'
      note(outcome, errorMessage(error), cause)
      // The person's wish holds for every gateway.
      if (cause === 'opt_out') break
      if (outcome === 'unknown' || outcome === 'queued') return { outcome, gateway: gateway.name, attempts }
    }
  }
  return { outcome: 'failed', attempts }
}

/** Any other error is an internal one at an unknown point, so the message may have been sent. */
function outcomeOf(error: unknown): 'refused' | 'unavailable' | 'queued' | 'unknown' {
  if (isMailscoutError(error, 'GATEWAY_REFUSED')) return 'refused'
  if (isMailscoutError(error, 'GATEWAY_UNAVAILABLE')) return 'unavailable'
  if (isMailscoutError(error, 'GATEWAY_QUEUED')) return 'queued'
  return 'unknown'
}

/** The order for a repeat: the gateway that gave no clear answer comes last. */
export const unknownLast = (gateways: readonly Gateway[], name: string): Gateway[] => [
  ...gateways.filter((gateway) => gateway.name !== name),
  ...gateways.filter((gateway) => gateway.name === name),
]

/** Rotates the list, so that each attempt starts one gateway further down. */
export function rotateGateways(gateways: readonly Gateway[], turn: number): Gateway[] {
  const first = turn % Math.max(1, gateways.length)
  return [...gateways.slice(first), ...gateways.slice(0, first)]
}
