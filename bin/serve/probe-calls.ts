/** The messages between the coordinator and the built-in probe's process. */
import type { Environment } from '../../common/config.ts'
import type { MailSetting } from '../../common/wire/probe-mail.ts'

export type Task = { environment: Environment; mail: MailSetting }

export type OfProbe = {
  isEnrolled(environment: Environment, known: { rootX: string; probeX: string }): Promise<boolean>
  /** Resolves once the probe runs tests. With `rootKids`, it drops its identity first. */
  run(task: Task, rootKids: readonly string[] | null): Promise<void>
  stop(): Promise<void>
}

export type Call = { id: number; name: keyof OfProbe; args: unknown[] }

export type FromProbe =
  | { type: 'answer'; id: number; value?: unknown; failure?: string }
  | { type: 'beat' }
  /** An unexpected error has made the process unusable. */
  | { type: 'fail'; reason: string }
