/** Names a message that has a test's token but does not count. It may be a person's, so nothing is quoted. */
import type { Uncounted } from '../reason-codes.ts'
import { isReply } from './automatic-response.ts'
import { contentType, readMessage } from './message.ts'

export function uncountedKindOf(raw: Uint8Array | string): Uncounted {
  const message = readMessage(raw)
  if (contentType(message).type === 'multipart/report') return 'only_report'
  return isReply(message) ? 'only_auto_reply' : 'only_quote'
}
