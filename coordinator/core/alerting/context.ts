/** What the parts of the alerting engine share during one run. */
import type { RunInput } from './inputs.ts'
import type { Recipients } from './recipients.ts'
import type { RunOutput } from './run-output.ts'

/** What one run of the engine knows. A function that takes only this cannot schedule, log or send. */
export type RunFacts = { input: RunInput; recipients: Recipients }

/** What one run knows, and where it collects its messages and log events. */
export type RunContext = RunFacts & { out: RunOutput }
