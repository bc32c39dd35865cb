/** The text that the history keeps of a notification. */
import type { Alert } from './alert.ts'
import type { ChannelKind } from './channels.ts'
import { describeAlert, wholeText } from './message.ts'
import { smsText } from './sms/alert-text.ts'

export const storedTextOf = (alert: Alert, channel: ChannelKind, linkRoom = 0): string =>
  channel === 'sms' ? smsText(alert, linkRoom) : wholeText(describeAlert(alert, null))
