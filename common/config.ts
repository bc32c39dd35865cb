/**
 * Reads settings from the environment. Every variable is declared and parsed once, and all errors are
 * reported together. Secrets have no default.
 */
import { isIP } from 'node:net'
import { MailscoutError } from './errors.ts'
import { isSystemError, plainMessage } from './host/failure.ts'
import { readServer, unquoted } from './typed.ts'

export type Environment = Readonly<Record<string, string | undefined>>

export class SettingsReader {
  readonly #environment: Environment
  readonly #errors: string[] = []

  constructor(environment: Environment) {
    this.#environment = environment
  }

  /** The value without surrounding whitespace and quotes; undefined if nothing is left. */
  text(name: string): string | undefined {
    return unquoted(this.verbatim(name) ?? '') || undefined
  }

  /** Like `text`, but keeps quotes, which may be part of a secret or a folder name. */
  verbatim(name: string): string | undefined {
    return this.#environment[name]?.trim() || undefined
  }

  /** `meaning` completes the error message "NAME is missing: …". */
  required(name: string, meaning: string): string {
    const value = this.text(name)
    if (value === undefined) this.addError(name, `is missing: ${meaning}`)
    return value ?? ''
  }

  integer(name: string, fallback: number, range: { min: number; max: number }): number {
    const value = this.text(name)
    if (value === undefined) return fallback
    const parsed = Number(value)
    if (Number.isInteger(parsed) && parsed >= range.min && parsed <= range.max) return parsed
    this.addError(
      name,
      `must be a whole number from ${range.min} to ${range.max}, not ${JSON.stringify(value)}`,
    )
    return fallback
  }

  oneOf<T extends string>(name: string, allowed: readonly T[], fallback: T): T {
    const value = this.text(name)
    if (value === undefined) return fallback
    const meant = allowed.find((one) => one.toLowerCase() === value.toLowerCase())
    if (meant !== undefined) return meant
    this.addError(name, `must be one of ${allowed.join(', ')}, not ${JSON.stringify(value)}`)
    return fallback
  }

  /** Parses with `parse`, whose error message completes the sentence "NAME …". */
  parsed<T>(name: string, fallback: T, parse: (text: string) => T, value = this.text(name)): T {
    if (value === undefined) return fallback
    try {
      return parse(value)
    } catch (error) {
      this.addError(name, `${isSystemError(error) ? 'is unusable. ' : ''}${plainMessage(error)}`)
      return fallback
    }
  }

  addError(name: string, problem: string): void {
    this.#errors.push(`${name} ${problem}`)
  }

  /** Throws CONFIG_INVALID with all errors, one per line. Call it last. */
  finish(): void {
    if (this.#errors.length > 0) {
      throw new MailscoutError(
        'CONFIG_INVALID',
        `The configuration has ${this.#errors.length} error(s):\n  ${this.#errors.join('\n  ')}`,
      )
    }
  }
}

export const logLevels = ['fatal', 'error', 'warn', 'info', 'debug', 'trace', 'silent'] as const

/** A host name or address to listen on. The port has a setting of its own. */
export function parseHost(text: string): string {
  const { host, port } = readServer(text)
  if (port === undefined) return host
  throw new Error(
    `must be an address without a port, like 0.0.0.0, not ${JSON.stringify(text)}: set the port with PORT`,
  )
}

/** `host:port`, `[v6]:port` or a bare host; the port is optional only where `portDefault` is given. */
export function parseHostPort(text: string, portDefault?: number): { host: string; port: number } {
  const { host, port = portDefault } = readServer(text)
  const isHost = isIP(host) !== 0 || /^[^:\s[\]]+$/.test(host)
  if (isHost && port !== undefined && port >= 1 && port <= 65_535) return { host, port }
  throw new Error(`must be HOST:PORT, like mx.acme.example:25, not ${JSON.stringify(text)}`)
}

/** `ADDRESS` or `ADDRESS:PORT`, as node:dns expects them. Empty means the system's resolvers. */
export const readDnsServers = (settings: SettingsReader): string[] =>
  settings.parsed('MAILSCOUT_DNS', [], (text) => (text.match(/[^\s,]+/g) ?? []).map(parseDnsServer))

function parseDnsServer(text: string): string {
  if (isIP(text) !== 0) return text
  const { host, port } = parseHostPort(text, 53)
  if (isIP(host) === 0)
    throw new Error(`must be IP addresses, optionally with a port (default 53), not ${JSON.stringify(text)}`)
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
}
