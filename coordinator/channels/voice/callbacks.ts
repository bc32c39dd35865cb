import type { Receipt } from '../../core/notifications/receipts.ts'
import type { Callback } from '../http/callback.ts'
import { failedReceipt } from '../http/twilio-errors.ts'

/** Appended to the call's status callback URL. */
export const keyPath = '/key'

/** Voicemail also completes a call, so only a key press acknowledges the alert. */
const endings = new Map<unknown, Receipt['delivery']>([
  ['completed', 'delivered'],
  ['no-answer', 'unanswered'],
  ['busy', 'unanswered'],
  ['failed', 'failed'],
  ['canceled', 'failed'],
])

/** Null: the call has not ended. */
export function readCallStatus({ body }: Callback): Receipt | null {
  const said = body.get('CallStatus') ?? ''
  const delivery = endings.get(said)
  if (delivery === 'failed') return failedReceipt(said, body.get('ErrorCode') ?? undefined)
  return delivery === undefined ? null : { delivery, said }
}

export const readKey = ({ body }: Callback): string | null => body.get('Digits')
