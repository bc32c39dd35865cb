/** Twilio's error codes. SMS and calls share them, and one code can come in a response or in a receipt. */
import { causesByCode } from '../../core/notifications/blame.ts'
import type { Receipt } from '../../core/notifications/receipts.ts'

export const trialTemplatesOnly = 572006

const causeOfCode = causesByCode({
  content: [21617],
  address: [21211, 21214, 21217, 21614, 21635, 30005, 30006],
  opt_out: [21610],
  login: [20003],
  limit: [21611, 30001, 30022, 30023, 30027, 63038],
  account: [10001, 20005, 21216, 21219, 21608, 30002, 30037, 30044, trialTemplatesOnly],
  sender: [21210, 21212, 21606, 21659, 21660, 21661, 21701, 21703, 21704, 30032, 30033, 30034],
  filter: [30007],
})

/** The number's country is not enabled, or does not allow this sender. Either side could be changed. */
const ambiguous = [21215, 21408, 21612]

/** Null: the code is known to have several causes. */
export const twilioCause = (code: number | string | undefined) =>
  ambiguous.includes(Number(code)) ? null : causeOfCode(code)

/** A receipt has nothing but the code. */
const explanations: Partial<Record<string, string>> = {
  21610: 'the recipient has opted out, and can reply START',
  21703: 'the Messaging Service has no sender for this number',
  21704: 'the Messaging Service has no sender',
  30001: 'too many messages are queued',
  30002: 'the account is suspended',
  30007: 'filtered as spam',
  30032: 'the toll-free sender is not verified',
  30034: 'the sender is not registered for US 10DLC',
}

export const explain = (code: number | string | undefined): string | undefined => explanations[Number(code)]

export function failedReceipt(status: string, code: string | undefined): Receipt {
  const said = [code ? `${status}, error ${code}` : status, explain(code) ?? []].flat().join(': ')
  const cause = twilioCause(code)
  return { delivery: 'failed', said, ...(cause && { cause }) }
}
