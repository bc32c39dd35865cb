import type { Static } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import type { Outlets } from '../../channels/channel.ts'
import { callError, numberOf } from '../../channels/voice/account.ts'
import type { ShownDestination } from '../../contract/notifications/destinations.ts'
import { evaluatePhone } from '../../core/notifications/sms/phone-numbers.ts'
import type { ContactMethod } from '../../store/alerting/contacts.ts'

export function showDestination(
  method: ContactMethod & { new_secret?: string },
  outlets: Outlets,
): Static<typeof ShownDestination> {
  const {
    id,
    kind,
    address,
    options,
    disabled_reason = null,
    failing_reason = null,
    new_secret = null,
    answered_ms = null,
    test_received_ms = null,
  } = method
  return {
    id,
    kind,
    address: numberOf(address),
    ...options,
    ...(kind === 'webhook' ? { secret: new_secret } : {}),
    notice:
      disabled_reason === null
        ? (noticeOf(method, outlets) ??
          (failing_reason && `keeps failing: ${failing_reason.replace(/\.$/, '')}`))
        : kind === 'sms'
          ? 'has opted out, and gets no SMS until its owner texts START to the sender'
          : `is disabled after the response: ${disabled_reason}`,
    ...(kind === 'sms' && disabled_reason === null ? {} : { disabled: disabled_reason !== null }),
    ...(answered_ms !== null && { answered_at: isoTime(answered_ms) }),
    ...(test_received_ms !== null && { test_received_at: isoTime(test_received_ms) }),
  }
}

function noticeOf({ kind, address }: ContactMethod, { smtp, voice }: Outlets): string | null {
  if (kind === 'sms') return evaluatePhone(address).why
  if (kind === 'email' && smtp === null) return 'gets nothing until an account for alert e-mails is set up'
  if (kind !== 'voice') return null
  return voice === null ? 'is not called until phone calls are set up' : callError(voice, numberOf(address))
}
