/** What `explain` does with a mail: configuration → memory, only read → explain → words. It sends nothing. */
import { existsSync } from 'node:fs'
import { failed, findingLines } from '../../common/doctor/finding.ts'
import { errorMessage } from '../../common/errors.ts'
import { uuidv7 } from '../../common/runtime.ts'
import { readResponderConfig } from '../config.ts'
import { createReadingMemory, stateDirs } from '../memory.ts'
import { drain } from '../pipe.ts'
import { type AnswerOptions, deliveryOf } from '../pipe-answer.ts'
import { responderVersion } from '../version.ts'
import { explain } from './explain.ts'

/** `status`: 0 with an explanation, else 75. Somebody may try this in an alias, and no mail may bounce. */
export type Explained = { words: string; status: 0 | 75 }

export async function runExplain(
  input: AsyncIterable<Uint8Array>,
  { environment, receivedAtMs, runtime }: AnswerOptions,
): Promise<Explained> {
  const raw = await drain(input)
  try {
    const config = readResponderConfig(environment)
    const { answered, findings } = explain({
      raw,
      delivery: deliveryOf(environment),
      receivedAtMs,
      answerId: uuidv7(runtime),
      config,
      memory: createReadingMemory(stateDirs(config.stateDir).find((directory) => existsSync(directory))),
      version: responderVersion,
    })
    const verdict = answered
      ? 'This message would get a reply. To check that replies can be sent: mailscout-responder doctor'
      : 'This message would not get a reply.'
    return { words: `${findings.map(findingLines).join('')}${verdict}\n`, status: 0 }
  } catch (error) {
    const advice = "Fix this first: until then every test message stays in your mail server's queue."
    return { words: findingLines(failed(errorMessage(error), advice)), status: 75 }
  }
}
