import type { DatabaseContext } from '../../../flow/context.ts'
import { repeat, reportFailure, type Stop } from '../../../helpers/background.ts'
import type { Channels } from '../../../store/db/announce.ts'
import { keyOf } from '../core/address.ts'
import { type PageAddress, readAddresses } from '../store/pages.ts'

/** A fallback in case a database notification is lost. */
const pollMs = 60_000
const jobName = 'reading the status pages'

type Context = Pick<DatabaseContext, 'database' | 'runtime' | 'logger'>

export class Directory {
  readonly byId = new Map<string, PageAddress>()
  readonly byKey = new Map<string, PageAddress>()
  readonly byHost = new Map<string, PageAddress>()
  readonly #context: Context
  readonly #onChange: (id: string) => void
  /** The ids of the pages to read next. A null entry means all pages. */
  readonly #due = new Set<string | null>()
  #reading = Promise.resolve()

  /** `onChange` is called when a page's rendered copy becomes outdated. */
  constructor(context: Context, onChange: (id: string) => void) {
    this.#context = context
    this.#onChange = onChange
  }

  /** Throws if the first read fails, because a page's custom host would otherwise serve the dashboard. */
  async follow(): Promise<Stop> {
    const { database } = this.#context
    await this.#read([null])
    const unlisten = await database.listen(
      'status_page',
      (payload) => void this.#reload((JSON.parse(payload) as Channels['status_page']).id),
      () => void this.#reload(null),
    )
    const stopPolling = repeat(this.#context, jobName, pollMs, () => this.#reload(null))
    return async () => {
      await Promise.all([unlisten(), stopPolling()])
      await this.#reading
    }
  }

  /** One read at a time, so that an older result never replaces a newer one. */
  #reload(id: string | null): Promise<void> {
    if (this.#due.size === 0)
      this.#reading = this.#reading.then(async () => {
        const due = [...this.#due]
        this.#due.clear()
        await this.#read(due).catch((error: unknown) => reportFailure(this.#context.logger, jobName, error))
      })
    this.#due.add(id)
    return this.#reading
  }

  async #read(due: readonly (string | null)[]): Promise<void> {
    const { system } = this.#context.database
    const named = due.filter((id) => id !== null)
    const isAll = due.includes(null)
    const pages = new Map((await readAddresses(system, isAll ? null : named)).map((page) => [page.id, page]))
    const differs = (id: string) => JSON.stringify(pages.get(id)) !== JSON.stringify(this.byId.get(id))
    const others = isAll ? [...this.byId.keys(), ...pages.keys()] : []
    const changed = new Set([...named, ...others.filter(differs)])
    for (const id of changed) this.#put(id, pages.get(id))
  }

  #put(id: string, page: PageAddress | undefined): void {
    const old = this.byId.get(id)
    this.byId.delete(id)
    // Another page may have taken over the address already.
    if (old && this.byKey.get(keyOf(old)) === old) this.byKey.delete(keyOf(old))
    if (old?.host && this.byHost.get(old.host) === old) this.byHost.delete(old.host)
    if (page) this.byId.set(id, page)
    if (page?.published) this.byKey.set(keyOf(page), page)
    if (page?.host) this.byHost.set(page.host, page)
    this.#onChange(id)
  }
}
