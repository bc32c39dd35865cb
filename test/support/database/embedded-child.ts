/**
 * A minimal process that runs the embedded database as a coordinator does, for a test to kill: `node
 * embedded-child.ts DATA_DIR`.
 */
import { silentLogger } from '../../../common/log.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { startEmbeddedPostgres } from '../../../coordinator/store/embedded/embedded.ts'

const dataDir = process.argv[2] ?? ''
const embedded = await startEmbeddedPostgres({ dataDir, logger: silentLogger, runtime: systemRuntime })
console.log(JSON.stringify({ pid: embedded.pid, connection: embedded.connection }))
