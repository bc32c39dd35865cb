/** Calls the coordinator that MAILSCOUT_URL names, with the key in MAILSCOUT_KEY. */
import type { Environment } from '../../common/config.ts'
import { causeMessage } from '../../common/errors.ts'
import { unquoted } from '../../common/typed.ts'
import type { Problem } from '../../coordinator/api/problem.ts'
import { UsageError } from './command.ts'
import { request } from './request.ts'

export const defaultUrl = 'http://localhost:8080'

/** `ifUnanswered` is added to the error if it is unknown whether the change was made. */
export type Change = { body: string; ifUnanswered: string }

export async function callApi<T>(
  environment: Environment,
  path: string,
  change?: Change,
  signal?: AbortSignal,
): Promise<{ body: T } | { problem: Problem }> {
  const key = unquoted(environment.MAILSCOUT_KEY ?? '')
  if (!/^[!-~]+$/.test(key)) throw new UsageError('set MAILSCOUT_KEY to an API key')
  const base = URL.parse(unquoted(environment.MAILSCOUT_URL || defaultUrl))
  if (base === null || !/^https?:$/.test(base.protocol))
    throw new UsageError('MAILSCOUT_URL must look like https://mailscout.example')
  const root = base.origin + base.pathname.replace(/\/(v1\/?)?$/, '')
  const unknown = change === undefined ? '' : `. ${change.ifUnanswered}`
  const headers = {
    authorization: `Bearer ${key}`,
    'content-type': 'application/json',
    // Some firewalls refuse a request without one.
    'user-agent': 'mailscout',
  }
  const { status, type, text } = await request(new URL(`${root}/v1/${path}`), {
    headers,
    body: change?.body,
    signal,
  }).catch((error: unknown) => {
    throw new Error(`no response from ${root}: ${causeMessage(error)}${unknown}`)
  })
  if (type.includes('problem+json')) return { problem: JSON.parse(text) as Problem }
  if (status < 300 && type.includes('json')) return { body: JSON.parse(text) as T }
  throw new Error(`${root} answered ${status}, but not as Mailscout: check MAILSCOUT_URL${unknown}`)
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
