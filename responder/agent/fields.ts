/** Reads the fields of one object in agent.json, and collects errors. No error quotes a value. */
import { coerceString } from '../../common/json.ts'
import { isObject } from '../settings-file.ts'

export class Fields {
  readonly #members: Record<string, unknown>
  readonly #path: string
  readonly #errors: string[]

  /** `path`: the prefix of field names in errors, like `mailboxes[0].` */
  constructor(value: unknown, path: string, errors: string[]) {
    this.#members = isObject(value) ? value : {}
    this.#path = path
    // If the value is not an object, do not also report its missing fields.
    this.#errors = isObject(value) ? errors : []
    if (!isObject(value)) errors.push(`${path.slice(0, -1)}: must be an object, {…}`)
  }

  only(...names: string[]): this {
    for (const name of Object.keys(this.#members))
      if (!names.includes(name)) this.addError(name, `unknown setting; expected one of ${names.join(', ')}`)
    return this
  }

  has(name: string): boolean {
    return this.#members[name] !== undefined
  }

  object(name: string): Fields {
    return new Fields(this.#members[name], `${this.#path}${name}.`, this.#errors)
  }

  /** Returns an empty string after an error. */
  text(name: string, fallback?: string): string {
    const value = this.#members[name] ?? fallback ?? ''
    if (typeof value === 'string' && /^[^\0\r\n]+$/.test(value)) return value
    this.addError(name, value === '' ? 'must be filled in' : 'must be one line of text, in quotes')
    return ''
  }

  /** Like `text`, but trims whitespace left over from copying. */
  word(name: string, fallback?: string): string {
    return this.text(name, fallback).trim()
  }

  number(name: string, fallback: number, max: number): number {
    const value = Number(this.#members[name] ?? fallback)
    if (!Number.isInteger(value) || value < 1 || value > max) this.addError(name, `must be from 1 to ${max}`)
    return value
  }

  /** Defaults to false. */
  boolean(name: string): boolean {
    const value = coerceString(this.#members[name] ?? false, 'boolean')
    if (typeof value !== 'boolean') this.addError(name, 'must be true or false')
    return value === true
  }

  /** Parses the field with `read`. If that throws, records `error` and returns undefined. */
  parsed<T>(name: string, error: string, read: (text: string) => T): T | undefined {
    try {
      return read(String(this.#members[name]))
    } catch {
      this.addError(name, error)
      return undefined
    }
  }

  addError(name: string, text: string): void {
    this.#errors.push(`${this.#path}${name}: ${text}`)
  }
}
