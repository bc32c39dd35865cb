/** Replaces the embedded database with one of another PostgreSQL version. The old folder is kept. */
import { type Binaries, chooseBinaries } from './binaries.ts'
import { createCluster } from './cluster.ts'
import {
  binariesForData,
  connectionAt,
  type EmbeddedOptions,
  type EmbeddedPostgres,
  lockPlace,
} from './embedded.ts'
import type { Place } from './place.ts'
import { startServer } from './server.ts'

type Work = (connection: EmbeddedPostgres['connection']) => Promise<void>

/** `kept`: the old data folder. Undefined if nothing was replaced. */
export type Change = { major: number; kept?: string | undefined }

/** Runs `save` on the old database and `load` on the new. The default for `to` is the newest version. */
export async function changeVersion(
  options: EmbeddedOptions,
  { to, save, load }: { to: number | undefined; save: Work; load: Work },
): Promise<Change | undefined> {
  const { place, available, major, release } = await lockPlace(options)
  try {
    if (major === undefined) return undefined
    const old = await binariesForData(place, available, major)
    const next = await chooseBinaries(available, to)
    if (next.major === major) return { major }
    await withServer(options, place, old, save)
    return await replace(options, place, next, load)
  } finally {
    await release()
  }
}

/** Runs `load` on a new database if no installed version can read the present one. Else it does nothing. */
export async function replaceUnreadable(options: EmbeddedOptions, load: Work): Promise<Change | undefined> {
  const { place, available, major, release } = await lockPlace(options)
  try {
    if (major === undefined || available.has(major)) return undefined
    return await replace(options, place, await chooseBinaries(available), load)
  } finally {
    await release()
  }
}

const replace = async (
  options: EmbeddedOptions,
  place: Place,
  binaries: Binaries,
  load: Work,
): Promise<Change> => ({
  major: binaries.major,
  kept: await createCluster(place, binaries, (unfinished) => withServer(options, unfinished, binaries, load)),
})

async function withServer(
  options: EmbeddedOptions,
  place: Place,
  binaries: Binaries,
  work: Work,
): Promise<void> {
  const server = await startServer({ settings: {}, ...options, place, binaries })
  await work(connectionAt(place.sockets)).finally(server.stop)
}
