/** `mailscout export` and `mailscout apply`. They are clients of the API, and can run on any machine. */
import { createReadStream } from 'node:fs'
import { buffer } from 'node:stream/consumers'
import { parseArgs } from 'node:util'
import { stringify } from 'yaml'
import { decodeJson } from '../../common/encoding.ts'
import { errorMessage } from '../../common/errors.ts'
import { unquoted } from '../../common/typed.ts'
import type { Problem } from '../../coordinator/api/problem.ts'
import type { Applied } from '../../coordinator/contract/config/config.ts'
import { configBytesMax, configTooLarge } from '../../coordinator/core/config/limits.ts'
import { type Environment, type LineError, readYaml } from './read-yaml.ts'
import { describeApplied, describeErrors, shortField } from './text.ts'

/** `text` goes to standard output if `code` is 0, and otherwise to standard error. */
export type Outcome = { code: number; text: string }

const help = `mailscout export [--customer NAME]   prints the configuration as YAML, without secrets
mailscout apply FILE [OPTIONS]       makes the stored configuration match FILE, completely or not at all

  --dry-run            checks everything and shows the differences, but saves nothing
  --prune              also deletes what is missing from the lists in FILE, except customers
  --delete-customers   with --prune: also deletes the customers that are missing from FILE

Settings (environment variables):

  MAILSCOUT_URL        the coordinator (default: http://localhost:8080)
  MAILSCOUT_KEY        an API key of the operator, or of a customer for its own configuration

In FILE, "password: !env NAME" reads a secret from the environment variable NAME.`

class UsageError extends Error {}

export async function runConfigCommand(
  [name, ...args]: string[],
  environment: Environment,
): Promise<Outcome> {
  if (args.includes('--help') || args.includes('-h')) return { code: 0, text: help }
  try {
    return await (name === 'export' ? exportFile : applyFile)(args, environment)
  } catch (error) {
    const isUsage =
      error instanceof UsageError || `${(error as { code?: string }).code}`.startsWith('ERR_PARSE')
    const text = `mailscout ${name}: ${errorMessage(error)}`
    return isUsage ? { code: 64, text: `${text}\n\n${help}` } : { code: 1, text }
  }
}

async function exportFile(args: string[], environment: Environment): Promise<Outcome> {
  const { values } = parseArgs({ args, options: { customer: { type: 'string' } } })
  const answer = await callApi<object>(environment, `config?${new URLSearchParams({ ...values })}`)
  if ('problem' in answer) throw new Error(answer.problem.detail)
  // `compat` quotes strings that other YAML tools would read as a boolean or a number.
  const text = stringify(answer.body, { compat: 'yaml-1.1', lineWidth: 0, aliasDuplicateObjects: false })
  return { code: 0, text: text.trimEnd() }
}

async function applyFile(args: string[], environment: Environment): Promise<Outcome> {
  const flag = { type: 'boolean', default: false } as const
  const options = { 'dry-run': flag, prune: flag, 'delete-customers': flag }
  const { values, positionals } = parseArgs({ args, options, allowPositionals: true })
  const [path] = positionals
  if (path === undefined || positionals.length > 1) throw new UsageError('name one file')
  if (values['delete-customers'] && !values.prune) throw new UsageError('--delete-customers needs --prune')
  const file = readYaml(await readText(path), environment)
  const refused = (errors: LineError[]) => ({ code: 1, text: describeErrors(path, errors) })
  if (file.config === undefined) return refused(file.errors)
  const query = new URLSearchParams({
    // If a variable is missing, still do a dry run, so that the other errors are reported too.
    dry_run: String(values['dry-run'] || file.errors.length > 0),
    prune: String(values.prune),
    delete_customers: String(values['delete-customers']),
  })
  const answer = await callApi<Applied>(environment, `config/apply?${query}`, JSON.stringify(file.config))
  if ('body' in answer)
    return file.errors.length > 0
      ? refused(file.errors)
      : { code: 0, text: describeApplied(answer.body, values.prune) }
  const { errors, detail } = answer.problem
  if (errors === undefined) throw new Error(detail)
  const others = errors
    .map(({ field, message }) => ({ line: file.lineOf(field), message: `${shortField(field)} ${message}` }))
    .filter(({ line }) => !file.errors.some((error) => error.line === line))
  return refused([...file.errors, ...others])
}

/** Reads at most one byte beyond the limit, whatever kind of file it is. */
async function readText(path: string): Promise<string> {
  const bytes = await buffer(createReadStream(path, { end: configBytesMax }))
  if (bytes.length > configBytesMax) throw new Error(configTooLarge)
  try {
    return decodeJson(bytes)
  } catch (error) {
    throw new Error(`${path} ${errorMessage(error)}`)
  }
}

async function callApi<T>(
  environment: Environment,
  path: string,
  body?: string,
): Promise<{ body: T } | { problem: Problem }> {
  const key = unquoted(environment.MAILSCOUT_KEY ?? '')
  if (!/^[!-~]+$/.test(key)) throw new UsageError('set MAILSCOUT_KEY to an API key')
  const base = URL.parse(unquoted(environment.MAILSCOUT_URL || 'http://localhost:8080'))
  if (base === null || !/^https?:$/.test(base.protocol))
    throw new UsageError('MAILSCOUT_URL must look like https://mailscout.example')
  if (body !== undefined && Buffer.byteLength(body) > configBytesMax) throw new Error(configTooLarge)
  const root = base.origin + base.pathname.replace(/\/(v1\/?)?$/, '')
  const unknown = body === undefined ? '' : '. If the request arrived, --dry-run shows whether it was applied'
  const response = await fetch(`${root}/v1/${path}`, {
    ...(body !== undefined && { method: 'POST', body }),
    headers: { authorization: `Bearer ${key}`, 'content-type': 'application/json' },
    // The body contains secrets, so it must not follow a redirect to another host.
    redirect: 'manual',
  }).catch((error: Error) => {
    throw new Error(`no response from ${root}: ${errorMessage(error.cause ?? error)}${unknown}`)
  })
  const type = response.headers.get('content-type') ?? ''
  if (type.includes('problem+json')) return { problem: (await response.json()) as Problem }
  if (response.ok && type.includes('json')) return { body: (await response.json()) as T }
  throw new Error(`${root} answered ${response.status}, but not as Mailscout: check MAILSCOUT_URL${unknown}`)
}
