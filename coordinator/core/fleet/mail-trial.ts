/** What a step of a trial of mail settings has shown. Its `ok` only means that it did not fail. */
import { notTested } from '../../../common/wire/probe-mail.ts'

type Step = { ok: boolean; reason_code?: string }

export function outcomeOfStep({ ok, reason_code }: Step): 'passed' | 'failed' | 'skipped' {
  if (!ok) return 'failed'
  return reason_code === notTested ? 'skipped' : 'passed'
}
