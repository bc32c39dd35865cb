/** The entry point of a worker process. It runs one task at a time, on its own database connections. */
import { flushCompileCache } from 'node:module'
import { errorMessage } from '../../../common/errors.ts'
import { markExpendable } from '../../../common/host/expendable.ts'
import { createLogger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import type { Task, TaskContext } from '../../flow/heavy-work.ts'
import { detachedSettings } from '../../settings/detached.ts'
import { secretKeysFrom } from '../../settings/keys/secret-keys.ts'
import { isUnhandledDriverError } from '../../store/db/errors.ts'
import { openForTasks } from '../../store/db/task-database.ts'
import type { ResultMessage, TaskMessage } from './messages.ts'

markExpendable(process.pid)
// Exit if the coordinator is gone, because the result could not be delivered.
process.on('disconnect', () => process.exit(0))
// Ctrl-C reaches all processes of the terminal. Ignore it, because the coordinator stops this one.
process.on('SIGINT', () => {})
process.on('unhandledRejection', (error) => {
  if (!isUnhandledDriverError(error)) throw error
})

/** V8 collects garbage only while it allocates, so an idle worker would keep that of its last task. */
const collectAfterMs = 2000

const log: string[] = []
let current: TaskMessage
let isLate = false
let cancelCollection = () => {}
let opened: ReturnType<typeof open> | undefined

export default async function runTask(message: TaskMessage): Promise<ResultMessage> {
  current = message
  isLate = false
  cancelCollection()
  try {
    opened ??= open(message)
    const { context, settings, recover } = opened
    recover()
    const [exports] = await Promise.all([import(message.module), settings.load(context.database.system)])
    // Node would save NODE_COMPILE_CACHE only at a normal exit, but a worker is ended by a signal.
    flushCompileCache()
    // The package's bundler may have renamed the function, but not its export.
    const run = Object.values<Task<unknown, unknown>['run'] | undefined>(exports).find(
      (one) => one?.name === message.name,
    )
    if (run === undefined) throw new Error(`${message.module} does not export ${message.name}`)
    return { output: await run(context, message.input), isLate, log: log.splice(0) }
  } catch (error) {
    const { code, stack = '' } = error as { code?: unknown; stack?: string }
    return { error: { code, message: errorMessage(error), stack }, isLate, log: log.splice(0) }
  } finally {
    cancelCollection = runtime.setTimer(collectAfterMs, () => gc?.({ type: 'major', flavor: 'last-resort' }))
  }
}

function refuseLateCommit(): void {
  isLate ||= runtime.wallMs() > current.deadlineMs
  if (isLate) throw new Error('The deadline has passed')
}

function open({ settings: given }: TaskMessage) {
  const { config, environment, proxyVariables } = given
  const logger = createLogger('worker', given.logLevel, undefined, { write: (line) => void log.push(line) })
  const secretKeys = secretKeysFrom(config, runtime)
  const settings = detachedSettings({ environment, proxyVariables, logger, runtime, secretKeys, write() {} })
  const { database, onReplica, recover } = openForTasks(
    given.database,
    config.databaseReadUrl,
    refuseLateCommit,
  )
  const context: TaskContext = {
    database,
    runtime,
    logger,
    settings,
    secretKeys,
    keys: given.keys,
    coordinatorId: given.coordinatorId,
    operatorWaitMs: config.operatorWaitMs,
    publicUrl: config.publicUrl,
    // Routes keep the context that they were registered with, so this proxy always reads from the current
    // task.
    setup: new Proxy(current.setup, { get: (_, name) => Reflect.get(current.setup, name) }),
    replica: onReplica && { asCustomer: onReplica, problem: () => current.setup.replica?.problem ?? null },
  }
  return { context, settings, recover }
}
