/** The `explain` command: prints how the responder would handle a message. It sends and changes nothing. */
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

/** `status` is 0 with an explanation, otherwise 75, so no message bounces if this is used in an alias. */
export type Explained = { text: string; status: 0 | 75 }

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
    return { text: `${findings.map(findingLines).join('')}${verdict}\n`, status: 0 }
  } catch (error) {
    const advice = "Fix this first: until then every test message stays in your mail server's queue."
    return { text: findingLines(failed(errorMessage(error), advice)), status: 75 }
  }
}
