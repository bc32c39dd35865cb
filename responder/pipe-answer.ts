/** How the pipe handles a message that carries a token: configuration → state → respond. */
import type { Environment } from '../common/config.ts'
import type { Runtime } from '../common/runtime.ts'
import { readResponderConfig } from './config.ts'
import type { Delivery } from './decide.ts'
import { respond } from './handle-mail.ts'
import { createFileJournal } from './journal.ts'
import { createDiskMemory, openStateDir, stateDirs } from './memory.ts'
import { createSubmit } from './submit.ts'

/** Well below the watchdog's timeout, so that the actual error can still be reported. */
const submitMsMax = 6500

export type AnswerOptions = {
  environment: Environment
  /** When the process started, in milliseconds since the epoch. */
  receivedAtMs: number
  runtime: Runtime
}

/**
 * Resolves when the message is fully handled. Throws CONFIG_INVALID, SUBMISSION_FAILED or similar if the
 * reply must be retried.
 */
export async function answer(
  raw: Uint8Array,
  { environment, receivedAtMs, runtime }: AnswerOptions,
): Promise<void> {
  const config = readResponderConfig(environment)
  const stateDir = openStateDir(stateDirs(config.stateDir))
  await respond(
    { raw, delivery: deliveryOf(environment), receivedAtMs },
    {
      config,
      memory: createDiskMemory(stateDir),
      submit: createSubmit(config, runtime),
      submitMsMax,
      journal: createFileJournal(stateDir, runtime.wallMs),
      runtime,
    },
  )
}

/** Reads the envelope from the environment variables of Postfix, Exim, OpenSMTPD and qmail. */
export function deliveryOf(environment: Environment): Delivery {
  const { SENDER, RECIPIENT, ORIGINAL_RECIPIENT, LOCAL_PART, DOMAIN } = environment
  const local = LOCAL_PART === undefined || DOMAIN === undefined ? undefined : `${LOCAL_PART}@${DOMAIN}`
  const recipients = [ORIGINAL_RECIPIENT, RECIPIENT, local].filter((address) => address !== undefined)
  return { ...(SENDER === undefined ? {} : { sender: SENDER }), recipients }
}
