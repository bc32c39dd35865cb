/** What visitors get without signing in is kept in memory: status pages, and the operator's name and logo. */
import { errorMessage } from '../../../../common/errors.ts'
import type { DatabaseContext } from '../../../flow/context.ts'
import type { HeavyWork } from '../../../flow/heavy-work.ts'
import { fileNames } from '../core/address.ts'
import type { PageAddress } from '../store/pages.ts'
import { Copies } from './copies.ts'
import { Directory } from './directory.ts'
import { type File, type Files, logoFile, notFound, unavailable } from './files.ts'
import { statusTask } from './read-status.ts'

type Context = Pick<DatabaseContext, 'database' | 'runtime' | 'logger'> & { heavyWork: HeavyWork }

export type Site = {
  directory: Directory
  fileOf(page: PageAddress, name: string): File | Promise<File>
  logo(): File | null
}

export function createSite({ database, runtime, logger, heavyWork }: Context): Site {
  const directory = new Directory({ database, runtime, logger }, (id) => copies.forget(id))
  const copies: Copies<Files> = new Copies(runtime, async (id) => {
    const page = directory.byId.get(id)
    if (page === undefined) return null
    try {
      const turn = { owner: page.customer_id, name: 'status page' }
      return await heavyWork.run(turn, statusTask, () => ({ page, branding: directory.branding }))
    } catch (error) {
      logger.warn({ status_page_id: id, reason: errorMessage(error) }, 'could not read a status page')
      throw error
    }
  })
  /** One logo for all pages. */
  const logos = new WeakMap<object, File>()

  function logo(): File | null {
    const { branding } = directory
    if (branding.logo === null) return null
    const file = logos.get(branding) ?? logoFile(branding.logo)
    logos.set(branding, file)
    return file
  }

  function fileOf(page: PageAddress, name: string): File | Promise<File> {
    if (name === fileNames.logo) return logo() ?? notFound
    const files = copies.get(page.id, page.customer_id)
    if (!(files instanceof Promise)) return files.get(name) ?? notFound
    return files
      .catch(() => null)
      .then((found) => {
        // While the visitor waited, the page may have been withdrawn or given a new link.
        const now = directory.byId.get(page.id)
        if (!now?.published || now.slug !== page.slug || now.token !== page.token) return notFound
        return found === null ? unavailable : (found.get(name) ?? notFound)
      })
  }
  return { directory, fileOf, logo }
}
