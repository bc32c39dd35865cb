import type { CheckName } from '../../../common/deliverability/checks.ts'
import { domainCheckLimits } from '../../../common/deliverability/limits.ts'
import { plainText } from '../../../common/mail/headers.ts'
import type { CheckResult } from '../../../common/wire/deliverability.ts'
import type { Verdict } from '../domain/verdict.ts'

export { absent, bad, good, unknown, type Verdict } from '../domain/verdict.ts'

/** Servers treat a message without an envelope sender differently from the domain's normal mail. */
export const becauseOfNullSender = (detail: string): Verdict => ({
  status: 'unknown',
  code: 'null_sender',
  detail: `The reply has an empty envelope sender. ${detail}`,
})

/** Sanitizes the detail, because it quotes untrusted text. */
export const resultOf = (check: CheckName, verdict: Verdict): CheckResult => ({
  check,
  subject: '',
  ...verdict,
  detail: plainText(verdict.detail, domainCheckLimits.detailChars),
})
