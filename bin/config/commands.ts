/** `mailscout export` and `mailscout apply`. They are clients of the API, and can run on any machine. */
import { createReadStream } from 'node:fs'
import { buffer } from 'node:stream/consumers'
import { parseArgs } from 'node:util'
import { stringify } from 'yaml'
import { decodeText } from '../../common/encoding.ts'
import { errorMessage } from '../../common/errors.ts'
import type { Applied } from '../../coordinator/features/configuration/contract/config.ts'
import { configBytesMax, configTooLarge } from '../../coordinator/features/configuration/core/limits.ts'
import { callApi } from '../client/api.ts'
import { type CommandResult, runCommand, UsageError, urlHelp } from '../client/command.ts'
import { type Environment, type LineError, readYaml } from './read-yaml.ts'
import { describeApplied, describeErrors, shortField } from './text.ts'

const help = `mailscout export [--customer NAME]   prints the configuration as YAML, without secrets
mailscout apply FILE [OPTIONS]       makes the stored configuration match FILE, completely or not at all

  --dry-run            checks everything and shows the differences, but saves nothing
  --prune              also deletes what is missing from the lists in FILE, except customers
  --delete-customers   with --prune: also deletes the customers that are missing from FILE

Settings (environment variables):

${urlHelp}
  MAILSCOUT_KEY        an API key of the operator, or of a customer for its own configuration

In FILE, "password: !env NAME" reads a secret from the environment variable NAME.`

export const runConfigCommand = (words: string[], environment: Environment): Promise<CommandResult> =>
  runCommand(words, help, (args) => (words[0] === 'export' ? exportFile : applyFile)(args, environment))

async function exportFile(args: string[], environment: Environment): Promise<CommandResult> {
  const { values } = parseArgs({ args, options: { customer: { type: 'string' } } })
  const answer = await callApi<object>(environment, `config?${new URLSearchParams({ ...values })}`)
  if ('problem' in answer) throw new Error(answer.problem.detail)
  // `compat` quotes strings that other YAML tools would read as a boolean or a number.
  const text = stringify(answer.body, { compat: 'yaml-1.1', lineWidth: 0, aliasDuplicateObjects: false })
  return { code: 0, text: text.trimEnd() }
}

async function applyFile(args: string[], environment: Environment): Promise<CommandResult> {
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
  const body = JSON.stringify(file.config)
  if (Buffer.byteLength(body) > configBytesMax) throw new Error(configTooLarge)
  const ifUnanswered = 'If the request arrived, --dry-run shows whether it was applied'
  const answer = await callApi<Applied>(environment, `config/apply?${query}`, { body, ifUnanswered })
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
    return decodeText(bytes)
  } catch (error) {
    throw new Error(`${path} ${errorMessage(error)}`)
  }
}
