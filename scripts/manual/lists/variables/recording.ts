/** Runs the real readers of the settings, to learn their variables, defaults and ranges. */
import { type Environment, SettingsReader } from '../../../../common/config.ts'

/** What a reader asked for. `values`: the range or the choices. */
export type Asked = { fallback?: string; values?: string }

class Recorder extends SettingsReader {
  readonly #asked: Map<string, Asked>

  constructor(environment: Environment, asked: Map<string, Asked>) {
    super(environment)
    this.#asked = asked
  }

  override integer(name: string, fallback: number, range: { min: number; max: number }): number {
    this.#asked.set(name, { fallback: String(fallback), values: `${range.min} to ${range.max}` })
    return super.integer(name, fallback, range)
  }

  override oneOf<T extends string>(name: string, allowed: readonly T[], fallback: T): T {
    this.#asked.set(name, { fallback, values: allowed.join(', ') })
    return super.oneOf(name, allowed, fallback)
  }

  override parsed<T>(name: string, fallback: T, parse: (text: string) => T, value?: string): T {
    if (typeof fallback === 'string') this.#asked.set(name, { fallback })
    return super.parsed(name, fallback, parse, value)
  }
}

/** The system sets these. Lowercase names are other spellings of the proxy variables. */
const isNoSetting = (name: string): boolean => /^(PATH|SYSTEMD_EXEC_PID|INVOCATION_ID|[a-z_]+)$/.test(name)

/** Some variables are read only if another is set, so `given` has to set those. */
export function record<Config>(
  read: (environment: Environment, settings: SettingsReader) => Config,
  given: Environment = {},
): { config: Config; asked: ReadonlyMap<string, Asked> } {
  const asked = new Map<string, Asked>()
  const environment = new Proxy(given, {
    get(_, name: string) {
      if (!asked.has(name) && !isNoSetting(name)) asked.set(name, {})
      return given[name]
    },
  })
  return { config: read(environment, new Recorder(environment, asked)), asked }
}
