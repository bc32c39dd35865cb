/** The operator's name and logo are kept in memory, because visitors get them without signing in. */
import type { DatabaseContext } from '../../flow/context.ts'
import { repeat, reportFailure, type Stop } from '../../helpers/background.ts'
import type { Channels } from '../../store/db/announce.ts'
import { type Branding, readBranding } from '../../store/settings/branding.ts'
import { embeddable, type File, prepare } from '../prepared-file.ts'

/** A fallback in case a database notification is lost. */
const pollMs = 60_000
const jobName = 'reading the branding'

type Context = Pick<DatabaseContext, 'database' | 'runtime' | 'logger'>

export class CurrentBranding {
  stored: Branding = { name: null, logo: null }
  logo: File | null = null
  readonly #context: Context
  readonly #listeners: (() => void)[] = []
  #reading = Promise.resolve()

  constructor(context: Context) {
    this.#context = context
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener)
  }

  async follow(): Promise<Stop> {
    await this.#read()
    // New branding is announced as a change to all status pages.
    const unlisten = await this.#context.database.listen(
      'status_page',
      (payload) => {
        if ((JSON.parse(payload) as Channels['status_page']).id === null) void this.refresh()
      },
      () => void this.refresh(),
    )
    const stopPolling = repeat(this.#context, jobName, pollMs, () => this.refresh())
    return async () => {
      await Promise.all([unlisten(), stopPolling()])
      await this.#reading
    }
  }

  /** Resolves once a committed change is shown. One read at a time, so that an older result never wins. */
  refresh(): Promise<void> {
    this.#reading = this.#reading
      .then(() => this.#read())
      .catch((error: unknown) => reportFailure(this.#context.logger, jobName, error))
    return this.#reading
  }

  async #read(): Promise<void> {
    const stored = await readBranding(this.#context.database.system)
    if (stored.name === this.stored.name && stored.logo === this.stored.logo) return
    this.stored = stored
    this.logo = stored.logo === null ? null : logoFile(stored.logo)
    for (const listener of this.#listeners) listener()
  }
}

function logoFile(dataUrl: string): File {
  const [, type = '', , base64 = ''] = dataUrl.split(/[:;,]/)
  return prepare(Buffer.from(base64, 'base64'), type, embeddable)
}
