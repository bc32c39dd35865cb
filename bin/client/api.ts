/** Calls the coordinator that MAILSCOUT_URL names, with the key in MAILSCOUT_KEY. */
import type { Environment } from '../../common/config.ts'
import { errorMessage } from '../../common/errors.ts'
import { unquoted } from '../../common/typed.ts'
import type { Problem } from '../../coordinator/api/problem.ts'
import { UsageError } from './command.ts'

/** `ifUnanswered` is added to the error if it is unknown whether the change was made. */
export type Change = { body: string; ifUnanswered: string }

export async function callApi<T>(
  environment: Environment,
  path: string,
  change?: Change,
  signal: AbortSignal | null = null,
): Promise<{ body: T } | { problem: Problem }> {
  const key = unquoted(environment.MAILSCOUT_KEY ?? '')
  if (!/^[!-~]+$/.test(key)) throw new UsageError('set MAILSCOUT_KEY to an API key')
  const base = URL.parse(unquoted(environment.MAILSCOUT_URL || 'http://localhost:8080'))
  if (base === null || !/^https?:$/.test(base.protocol))
    throw new UsageError('MAILSCOUT_URL must look like https://mailscout.example')
  const root = base.origin + base.pathname.replace(/\/(v1\/?)?$/, '')
  const unknown = change === undefined ? '' : `. ${change.ifUnanswered}`
  const response = await fetch(`${root}/v1/${path}`, {
    ...(change !== undefined && { method: 'POST', body: change.body }),
    headers: { authorization: `Bearer ${key}`, 'content-type': 'application/json' },
    // The request contains secrets, so it must not follow a redirect to another host.
    redirect: 'manual',
    signal,
  }).catch((error: Error) => {
    throw new Error(`no response from ${root}: ${errorMessage(error.cause ?? error)}${unknown}`)
  })
  const type = response.headers.get('content-type') ?? ''
  if (type.includes('problem+json')) return { problem: (await response.json()) as Problem }
  if (response.ok && type.includes('json')) return { body: (await response.json()) as T }
  throw new Error(`${root} answered ${response.status}, but not as Mailscout: check MAILSCOUT_URL${unknown}`)
}

/** A script must not hang on a coordinator that does. */
const answerMsMax = 60_000

/** Like `callApi`, but with a time limit, and a problem is thrown. */
export async function askApi<T>(
  environment: Environment,
  path: string,
  change?: Change,
  signal = AbortSignal.timeout(answerMsMax),
): Promise<T> {
  const answer = await callApi<T>(environment, path, change, signal)
  if ('problem' in answer) throw new Error(answer.problem.detail)
  return answer.body
}

export type Page<T> = { data: T[]; next_cursor: string | null }
