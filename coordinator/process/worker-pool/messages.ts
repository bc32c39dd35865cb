/** What the coordinator and a worker send each other. All of it must survive `structuredClone`. */
import type { Environment } from '../../../common/config.ts'
import type { CoordinatorConfig } from '../../config.ts'
import type { TaskContext } from '../../flow/heavy-work.ts'
import type { SetupFacts } from '../../flow/monitors/installation.ts'
import type { FromEnvironment } from '../../settings/installation-settings.ts'
import type { DatabaseAccess } from '../../store/db/database.ts'

/** The same for every task of a coordinator. */
export type WorkerSettings = Pick<TaskContext, 'coordinatorId' | 'keys'> & {
  config: Pick<
    CoordinatorConfig,
    'dataDir' | 'secretKeys' | 'secretKeyFile' | 'databaseReadUrl' | 'publicUrl' | 'operatorWaitMs'
  >
  database: DatabaseAccess
  environment: FromEnvironment
  proxyVariables: Environment
  logLevel: string
}

export type TaskMessage = {
  settings: WorkerSettings
  setup: SetupFacts
  module: string
  /** Of the function to run, which the module exports. */
  name: string
  input: unknown
  /** By the wall clock, which both processes share. Nothing is committed after it. */
  deadlineMs: number
}

export type ResultMessage = {
  output?: unknown
  error?: { code: unknown; message: string; stack: string }
  /** A transaction was not committed because the deadline had passed. */
  isLate: boolean
  /** JSON lines, which the coordinator writes in its own format. */
  log: string[]
}
