/**
 * The program for an IMail alias: read the file → find a token → reply, with retries → remove the file.
 *
 * IMail neither checks the exit status nor retries, so all retries happen here and all errors go to the
 * journal.
 */
import { rm } from 'node:fs/promises'
import { minuteMs, secondMs } from '../../common/durations.ts'
import { errorMessage } from '../../common/errors.ts'
import { findTokens, readMessage } from '../../common/mail/message.ts'
import { sleep } from '../../common/runtime.ts'
import { defaultStateDir, type ResponderConfig, readResponderConfig } from '../config.ts'
import { growingPauseMs } from '../growing-pause.ts'
import { type RespondParts, respond } from '../handle-mail.ts'
import { createFileJournal } from '../journal.ts'
import { createDiskMemory, openStateDir, stateDirs } from '../memory.ts'
import type { AnswerOptions } from '../pipe-answer.ts'
import { createSubmit } from '../submit.ts'
import { configFor, readImailArguments } from './imail.ts'
import { readMailFile } from './mail-file.ts'

const submitMsMax = 20 * secondMs
const pauseMsMax = minuteMs
/** A test counts as lost after this long, unless the monitor has another `timeout_s`. */
const retryForMs = 10 * minuteMs

/** Resolves when the message is fully handled. Any error that it throws is also in the journal. */
export async function runImail(args: readonly string[], options: AnswerOptions): Promise<void> {
  const { receivedAtMs, runtime } = options
  const written = readConfig(options)
  const stateDir = openStateDir(stateDirs(written.stateDir))
  const journal = createFileJournal(stateDir, runtime.wallMs)
  try {
    const named = readImailArguments(args)
    const raw = await readMailFile(named.file)
    if (findTokens(readMessage(raw)).length === 0) return
    const { config, remark } = configFor(named, written)
    if (remark !== undefined) journal({ msg: remark })
    const memory = createDiskMemory(stateDir)
    const submit = createSubmit(config, runtime)
    const action = await respondWithRetries(
      { raw, delivery: { recipients: [] }, receivedAtMs },
      { config, memory, submit, submitMsMax, journal, runtime },
    )
    // IMail leaves the file in its spool. Remove it only if it is an authentic test message.
    if (action === 'answer') await rm(named.file, { force: true })
  } catch (error) {
    journal({ msg: 'given up', error: errorMessage(error) })
    throw error
  }
}

/** A configuration error is written to the journal in the default state directory. */
function readConfig({ environment, runtime }: AnswerOptions): ResponderConfig {
  try {
    return readResponderConfig(environment)
  } catch (error) {
    const stateDir = openStateDir(stateDirs(defaultStateDir(environment)))
    createFileJournal(stateDir, runtime.wallMs)({ msg: 'given up', error: errorMessage(error) })
    throw error
  }
}

async function respondWithRetries(
  mail: Parameters<typeof respond>[0],
  parts: RespondParts,
): ReturnType<typeof respond> {
  const { runtime } = parts
  const endMs = runtime.monotonicMs() + retryForMs
  for (let failures = 1; ; failures++) {
    try {
      return await respond(mail, parts)
    } catch (error) {
      const pauseMs = growingPauseMs(failures, pauseMsMax)
      if (runtime.monotonicMs() + pauseMs > endMs) throw error
      await sleep(runtime, pauseMs)
    }
  }
}
