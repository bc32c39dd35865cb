/** Reads the command line of `mailscout check`. */
import { isIP } from 'node:net'
import { type ParseArgsOptionsConfig, parseArgs } from 'node:util'
import { isMailAddress } from '../../common/mail/headers.ts'
import { addressLiteral } from '../../common/smtp/dialogue.ts'
import { addressInLiteral, isHostName } from '../../common/smtp/mx.ts'
import { mailboxError, readMailbox } from '../../common/typed.ts'
import { type DomainOptions, domainOptions, parseDomainOptions } from './domain-options.ts'
import { passwordAdvice, UsageError } from './usage.ts'

export type Thresholds = { timeoutMs: number; slowMs: number }
export type Arguments = Thresholds & {
  target: string
  from: string | undefined
  helo: string | undefined
  oneCertificate: boolean
  domain: DomainOptions | undefined
}

const options = {
  json: { type: 'boolean' },
  timeout: { type: 'string' },
  slow: { type: 'string' },
  from: { type: 'string' },
  helo: { type: 'string' },
  'one-certificate': { type: 'boolean' },
  ...domainOptions,
} as const

export function parseArguments(args: readonly string[]): Arguments {
  const { values, positionals } = readWords('check', args, options)
  const [target, ...others] = positionals
  if (target === undefined || others.length > 0)
    throw new UsageError('Give one target, such as example.com or imaps://mail.example.com. See --help.')
  return {
    target,
    timeoutMs: milliseconds('timeout', values.timeout ?? '10'),
    slowMs: milliseconds('slow', values.slow ?? '2'),
    from: values.from === undefined ? undefined : mailAddress('--from', String(values.from)),
    helo: heloOption(values.helo),
    oneCertificate: values['one-certificate'] !== undefined,
    domain: parseDomainOptions(values),
  }
}

/** Not strict, because Node's own messages advise passing an unknown option as the target. */
export function readWords<Options extends ParseArgsOptionsConfig>(
  command: string,
  args: readonly string[],
  options: Options,
) {
  const read = parseArgs({ args: [...args], options, strict: false, tokens: true })
  // An empty variable in a plugin's command line leaves an option without its value.
  for (const token of read.tokens)
    if (token.kind === 'option' && token.inlineValue === false && token.value.startsWith('--'))
      throw new UsageError(`${token.rawName} needs a value.`)
  const unknown = Object.keys(read.values).find((name) => !Object.hasOwn(options, name))
  if (unknown === undefined) return read
  if (/^(p|pass.*)$/.test(unknown)) throw new UsageError(passwordAdvice)
  const dashes = unknown.length === 1 ? '-' : '--'
  throw new UsageError(`Unknown option ${dashes}${unknown}. See mailscout ${command} --help.`)
}

export function milliseconds(name: string, value: string | boolean): number {
  const seconds = Number(String(value).replace(/s$/, ''))
  if (seconds >= 0.001 && seconds <= 600) return Math.round(seconds * 1000)
  throw new UsageError(`--${name} must be a number of seconds from 0.001 to 600.`)
}

export function mailAddress(name: string, text: string): string {
  const address = readMailbox(text)
  if (isMailAddress(address)) return address
  throw new UsageError(`${name} ${mailboxError(address)}.`)
}

export function heloOption(value: string | boolean | undefined): string | undefined {
  if (value === undefined) return undefined
  const name = typeof value === 'string' ? (addressInLiteral(value) ?? value.replace(/\.$/, '')) : ''
  if (isIP(name) !== 0) return addressLiteral(name)
  if (isHostName(name.toLowerCase())) return name
  throw new UsageError('--helo must be a host name, such as monitor.example.com.')
}
