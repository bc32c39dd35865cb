/** `npm run schema`: migrates a temporary embedded database, and writes the files that describe it. */
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { errorMessage } from '../../common/errors.ts'
import { silentLogger as logger } from '../../common/log.ts'
import { systemRuntime as runtime } from '../../common/runtime.ts'
import { asAdministrator } from '../../coordinator/store/db/database.ts'
import { migrate } from '../../coordinator/store/db/migrate.ts'
import { prepareRoles } from '../../coordinator/store/db/roles.ts'
import { startEmbeddedPostgres } from '../../coordinator/store/embedded/embedded.ts'
import { type Catalog, readCatalog } from './catalog.ts'
import { generatedFiles } from './files.ts'

async function readMigrated(dataDir: string): Promise<Catalog> {
  const server = await startEmbeddedPostgres({
    dataDir,
    programPath: process.env.PATH,
    logger,
    runtime,
    settings: { fsync: 'off' },
  })
  try {
    return await asAdministrator({ address: server.connection, logger, runtime }, async (sql) => {
      await prepareRoles(sql)
      await migrate(sql, { logger })
      return await readCatalog(sql)
    })
  } finally {
    await server.stop()
  }
}

const dataDir = await mkdtemp(join(tmpdir(), 'mailscout-schema-'))
try {
  // As root, the server runs as another user, who needs access to the folder.
  await chmod(dataDir, 0o755)
  const catalog = await readMigrated(dataDir)
  for (const { path, print } of generatedFiles) {
    await writeFile(join(import.meta.dirname, '../..', path), print(catalog))
    console.log(`Wrote ${path}`)
  }
} catch (error) {
  console.error(errorMessage(error))
  process.exitCode = 1
} finally {
  await rm(dataDir, { recursive: true, force: true })
}
