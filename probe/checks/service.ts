/**
 * Checks one service once, outside any monitor. It imports only types from the wire schemas, which take
 * longer to load than a check takes to run.
 */

import type { TlsDetails } from '../../common/dialogue/certificate.ts'
import { type Attempt, DialogueFailure, type StageTime } from '../../common/dialogue/failure.ts'
import type { ServiceKind } from '../../common/monitor-types/kinds.ts'
import type { TargetOf } from '../../common/wire/assignment.ts'
import type { ResultDetail } from '../../common/wire/results.ts'
import { bounded, failureOf, serverAt } from '../runner/failed-attempt.ts'
import type { Failure } from '../runner/round-trip-state.ts'
import type { Checked, CheckOptions } from './check.ts'
import { runCheck } from './kinds.ts'
import type { Measures } from './limits.ts'

export type Service = { [K in ServiceKind]: { kind: K; target: TargetOf<K> } }[ServiceKind]

export type ServiceResult = {
  outcome: 'ok' | Failure['outcome']
  /** Including DNS and every address that was tried. */
  ms: number
  stages: readonly StageTime[]
  detail: ResultDetail
  attempts: readonly Attempt[]
  tls?: TlsDetails | undefined
  measures?: Measures | undefined
  /** Why no address accepted a TCP connection. */
  noConnection?: 'refused' | 'timeout' | 'no_route' | undefined
}

/** Never rejects. */
export async function checkService(service: Service, options: CheckOptions): Promise<ServiceResult> {
  const startMs = options.runtime.monotonicMs()
  const result = await runCheck(service, options).then(passed, failed)
  return { ...result, ms: options.runtime.monotonicMs() - startMs }
}

function passed(checked: Checked): Omit<ServiceResult, 'ms'> {
  const { stages, attempts, tls, measures, response } = checked
  const detail = { ...serverAt(checked), server_words: bounded(response) }
  return { outcome: 'ok', stages, detail, attempts, tls, measures }
}

function failed(error: unknown): Omit<ServiceResult, 'ms'> {
  const { outcome, stages, detail } = failureOf(error)
  if (!(error instanceof DialogueFailure)) return { outcome, stages, detail, attempts: [] }
  const { attempts, tls } = error
  return { outcome, stages, detail, attempts, tls, noConnection: whyNoConnection(error) }
}

function whyNoConnection({ attempts, cause }: DialogueFailure): ServiceResult['noConnection'] {
  if (attempts.some(({ connected }) => connected)) return undefined
  // A refusal by any address shows that packets get through.
  if (attempts.some(({ reasonCode }) => reasonCode === 'connection_refused')) return 'refused'
  const code = (cause as NodeJS.ErrnoException | undefined)?.code
  return code === undefined || code === 'ETIMEDOUT' ? 'timeout' : 'no_route'
}
