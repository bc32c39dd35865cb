/** Shared by the long-running modes: settings, state, a journal on standard output, and shutdown. */
import type { Environment } from '../common/config.ts'
import type { Runtime } from '../common/runtime.ts'
import { unreadSettings, unreadText } from '../common/setting-names.ts'
import { readResponderConfig } from './config.ts'
import type { RespondParts } from './handle-mail.ts'
import { createFileJournal, type Journal, journalLine } from './journal.ts'
import { createDiskMemory, openStateDir, stateDirs } from './memory.ts'
import { createSubmit } from './submit.ts'

export type ServiceOptions = { environment: Environment; runtime: Runtime }

export type Service = {
  parts: Omit<RespondParts, 'submitMsMax'>
  stateDir: string | undefined
  /** Aborted by SIGTERM or SIGINT. */
  stopping: AbortSignal
}

/** Throws CONFIG_INVALID. */
export function openService({ environment, runtime }: ServiceOptions): Service {
  const config = readResponderConfig(environment)
  const stateDir = openStateDir(stateDirs(config.stateDir))
  // Also log to a file, because on Windows a task's output is discarded.
  const toFile = createFileJournal(stateDir, runtime.wallMs)
  // The log's reader may have exited. Without this listener, a failed write would crash the process.
  process.stdout.on('error', () => {})
  const journal: Journal = (entry) => {
    process.stdout.write(journalLine(runtime.wallMs(), entry))
    toFile(entry)
  }
  for (const setting of unreadSettings(environment)) journal({ msg: unreadText(setting) })
  if (stateDir === undefined)
    journal({ msg: 'no state directory can be written: a repeated test mail gets a fresh stamp' })

  const stopping = new AbortController()
  for (const signal of ['SIGTERM', 'SIGINT'] as const)
    process.once(signal, () => {
      journal({ msg: 'stopping', signal })
      stopping.abort()
    })
  const memory = createDiskMemory(stateDir)
  const parts = { config, memory, submit: createSubmit(config, runtime), journal, runtime }
  return { parts, stateDir, stopping: stopping.signal }
}
