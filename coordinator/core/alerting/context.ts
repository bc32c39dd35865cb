/** What the parts of the alerting engine share during one run. */
import type { RunInput } from './inputs.ts'
import type { Recipients } from './recipients.ts'
import type { RunOutput } from './run-output.ts'

/** Enough to answer a question. A function that takes only this cannot schedule, log or send. */
export type Situation = { input: RunInput; recipients: Recipients }

export type Context = Situation & { out: RunOutput }
