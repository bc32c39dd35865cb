/**
 * Work that grows with a customer's data runs in worker processes, where a deadline and a memory limit can
 * end it. The process that alerts only passes on its input and its result. See worker-pool/.
 */

import type { ReadSecretKeys } from '../keys/secret-keys.ts'
import type { CoordinatorKeys } from '../keys/signing-keys.ts'
import type { Replica } from '../store/db/replica.ts'
import type { DatabaseContext } from './context.ts'
import type { SetupFacts } from './monitors/backing.ts'

/** What a task can use. Nothing that the coordinator holds only in memory is among it. */
export type TaskContext = DatabaseContext & {
  keys: Pick<CoordinatorKeys, 'rootX' | 'rootKid'>
  secretKeys: ReadSecretKeys
  setup: SetupFacts
  replica?: Pick<Replica, 'problem' | 'asCustomer'> | undefined
}

/** `run` must be exported under its own name from `module`. Input and output are copied between processes. */
export type Task<Input, Output> = {
  module: string
  run: (context: TaskContext, input: Input) => Promise<Output>
}

export type Turn = {
  /** Who shares the workers with the others: a customer's id, or a name for work that has no customer. */
  owner: string
  /** For the metric and the log. */
  name: string
  /** Gives up the place in the queue. A task that has started is not ended by it. */
  signal?: AbortSignal
}

export type HeavyWork = {
  /**
   * `input` is called when the task's turn has come, so that waiting tasks hold little memory.
   *
   * @throws MailscoutError RESOURCE_LIMIT if the task was ended, NOT_READY or RATE_LIMITED if it did not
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
