import type { HeavyWork, TaskContext } from '../../../coordinator/flow/heavy-work.ts'

/**
 * Runs tasks in the test's own process, on its clock and its database pools. Input and output are copied as
 * between processes. test/flow/api/worker-pool.slow.test.ts has real workers.
 */
export const heavyWorkHere = (context: Partial<TaskContext>): HeavyWork => ({
  run: async (_turn, task, input) =>
    structuredClone(await task.run(context as TaskContext, structuredClone(await input()))),
})

export const withHeavyWork = <Context extends Partial<TaskContext>>(context: Context) => ({
  ...context,
  heavyWork: heavyWorkHere(context),
})
