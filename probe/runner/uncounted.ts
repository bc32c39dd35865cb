/** Names a message that has a test's token but does not count. It may be a person's, so nothing is quoted. */

import { isReply } from '../../common/mail/automatic-response.ts'
import { contentType, readMessage } from '../../common/mail/message.ts'
import type { Uncounted } from '../../common/reason-codes.ts'

export function uncountedKindOf(raw: Uint8Array | string): Uncounted {
  const message = readMessage(raw)
  if (contentType(message).type === 'multipart/report') return 'only_report'
  return isReply(message) ? 'only_auto_reply' : 'only_quote'
}
