/** What the coordinator and the built-in probe's process can ask of each other. */
import type { Environment } from '../../common/config.ts'
import type { AccountTest } from '../../coordinator/process/built-in/host.ts'

/** `hasTokens`: the account uses OAuth, and the coordinator provides its access tokens. */
export type Task = { environment: Environment; hasTokens: boolean }

export type OfProbe = {
  isEnrolled(environment: Environment, known: { rootX: string; probeX: string }): Promise<boolean>
  /** Resolves once the probe runs tests. With `rootKids`, it drops its identity first. */
  run(task: Task, rootKids: readonly string[] | null): Promise<void>
  stop(): Promise<void>
  testAccount(task: Task): Promise<AccountTest>
}

/** The OAuth credentials stay with the coordinator, which stores a rotated refresh token encrypted. */
export type OfCoordinator = {
  beat(): Promise<void>
  /** An unexpected error has made the process unusable. */
  fail(reason: string): Promise<void>
  token(): Promise<{ text: string; renewInMs: number }>
  forgetToken(): Promise<void>
}
