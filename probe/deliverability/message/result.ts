import type { CheckName, CheckStatus } from '../../../common/deliverability/checks.ts'
import { domainCheckLimits } from '../../../common/deliverability/limits.ts'
import type { ProblemCode } from '../../../common/deliverability/problems.ts'
import { plainText } from '../../../common/mail/headers.ts'
import type { CheckResult } from '../../../common/wire/deliverability.ts'

export type Verdict = { status: CheckStatus; code?: ProblemCode; detail: string }

export const good = (detail: string): Verdict => ({ status: 'good', detail })
export const bad = (code: ProblemCode, detail: string): Verdict => ({ status: 'bad', code, detail })
export const absent = (code: ProblemCode, detail: string): Verdict => ({ status: 'absent', code, detail })
export const unknown = (detail: string): Verdict => ({ status: 'unknown', detail })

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
