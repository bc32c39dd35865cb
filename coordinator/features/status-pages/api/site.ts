/** Status pages are kept in memory, because visitors get them without signing in. */

import { errorMessage } from '../../../../common/errors.ts'
import type { ApiContext } from '../../../api/context.ts'
import type { File } from '../../../api/prepared-file.ts'
import { smallSizes } from '../../../flow/small-work.ts'
import { fileNames } from '../core/address.ts'
import type { PageAddress } from '../store/pages.ts'
import { Copies } from './copies.ts'
import { Directory } from './directory.ts'
import { type Files, notFound, unavailable } from './files.ts'
import { statusTask } from './read-status.ts'

type Context = Pick<ApiContext, 'database' | 'runtime' | 'logger' | 'heavyWork' | 'branding'>

/** By the size of the installation, because a visited page is read again and again. */
const smallIf = { whose: null, rowsMax: smallSizes.uptime }

type Site = {
  directory: Directory
  fileOf(page: PageAddress, name: string): File | Promise<File>
}

export function createSite({ database, runtime, logger, heavyWork, branding }: Context): Site {
  const directory = new Directory({ database, runtime, logger }, (id) => copies.forget(id))
  const copies: Copies<Files> = new Copies(runtime, async (id) => {
    const page = directory.byId.get(id)
    if (page === undefined) return null
    try {
      const turn = { owner: page.customer_id, name: 'status page', smallIf }
      return await heavyWork.run(turn, statusTask, () => ({ page, branding: branding.stored }))
    } catch (error) {
      logger.warn({ status_page_id: id, reason: errorMessage(error) }, 'could not read a status page')
      throw error
    }
  })
  branding.onChange(() => {
    for (const id of directory.byId.keys()) copies.forget(id)
  })

  function fileOf(page: PageAddress, name: string): File | Promise<File> {
    if (name === fileNames.logo) return branding.logo ?? notFound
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
  return { directory, fileOf }
}
