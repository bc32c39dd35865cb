/** Recognizes bounces in which a relay says that our account may not send. Pure. */
import { isSendingLimit } from '../../common/smtp/sending-limits.ts'
import type { ResultDetail } from '../../common/wire/results.ts'

export const isQuotaBounce = ({ dsn_status = '', dsn_words = '' }: ResultDetail): boolean =>
  isSendingLimit(`${dsn_status} ${dsn_words}`)
