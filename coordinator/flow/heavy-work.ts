/**
 * Work that grows with a customer's data runs in worker processes, which have a deadline and a memory limit.
 * The alerting process only passes on the input and the result. See worker-pool/.
 */

import type { ReadSecretKeys } from '../settings/keys/secret-keys.ts'
import type { CoordinatorKeys } from '../settings/keys/signing-keys.ts'
import type { Whose } from '../store/db/listing.ts'
import type { Replica } from '../store/db/replica.ts'
import type { RowsMax } from '../store/operations/size.ts'
import type { DatabaseContext } from './context.ts'
import type { SetupFacts } from './monitors/installation.ts'

/** What a task can use. It includes none of the coordinator's in-memory state. */
export type TaskContext = DatabaseContext & {
  keys: Pick<CoordinatorKeys, 'rootX' | 'rootKid' | 'certifiedUntilMs'>
  secretKeys: ReadSecretKeys
  setup: SetupFacts
  replica?: Pick<Replica, 'problem' | 'asCustomer'> | undefined
}

/** `run` must be exported from `module`. Input and output are copied between processes. */
export type Task<Input, Output> = {
  module: string
  run: (context: TaskContext, input: Input) => Promise<Output>
}

/** The work is small if this customer, or the installation, has no more rows than this. */
export type SmallIf = { whose: Whose; rowsMax: RowsMax }

export type Turn = {
  /** The key for sharing the workers fairly: a customer's id, or a name for work that has no customer. */
  owner: string
  /** For the metric and the log. */
  name: string
  /** Removes the task from the queue. It does not stop a task that has started. */
  signal?: AbortSignal
  /** Small work needs no worker (small-work.ts). */
  smallIf?: SmallIf | undefined
}

export type HeavyWork = {
  /**
   * `input` is called only when the task starts, so that waiting tasks use little memory.
   *
   * @throws MailscoutError RESOURCE_LIMIT if the task was killed, NOT_READY or RATE_LIMITED if it did not
   * start.
   */
  run<Input, Output>(
    turn: Turn,
    task: Task<Input, Output>,
    input: () => Input | Promise<Input>,
  ): Promise<Output>
}

/** For code that runs in a worker already. */
export const inThisProcess = (context: TaskContext): HeavyWork => ({
  run: async (_turn, task, input) => await task.run(context, await input()),
})
