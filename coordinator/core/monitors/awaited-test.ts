/** After an edit of the target, the earlier results say nothing until the test that it starts has ended. */
import { jobStartMsMax } from '../../../common/limits.ts'
import type { Outcome } from '../../../common/wire/results.ts'
import { isPass } from '../evaluation/verdict.ts'

type Edited = {
  edit_generation: number
  edited_at: number | null
  timeout_s: number
  now_ms: number
  latest: readonly { lost: boolean; generation: number | null; test: { outcome: Outcome } | null }[]
}

/** It ends with the first failure, with every location's pass, or when no such test can come any more. */
export function awaitsTest({ edit_generation, edited_at, timeout_s, now_ms, latest }: Edited): boolean {
  if (edited_at === null || now_ms > edited_at + jobStartMsMax + timeout_s * 1000) return false
  const outcomes = latest
    .filter(({ lost }) => !lost)
    .map(({ generation, test }) => ((generation ?? 1) >= edit_generation ? test?.outcome : undefined))
  return outcomes.includes(undefined) && outcomes.every((one) => one === undefined || isPass(one))
}
