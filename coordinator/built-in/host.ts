/** What the coordinator needs to run a probe of its own. bin/serve supplies it: the parts share no code. */
import type { Stop } from '../process/background.ts'
import type { MailAccount, MailServer } from '../settings/mail-account.ts'

export type ProbePlan = { account: MailAccount | null; networks: readonly string[] }

export type AccountTest = {
  ok: boolean
  steps: { name: 'mailbox' | 'relay' | 'delivery'; ok: boolean; detail: string }[]
}

export type KnownProvider = { provider: string; smtp: MailServer; imap: MailServer }

export type ProbeRun = {
  /** Resolves once the probe runs tests, and never if it ends before that. */
  ready: Promise<void>
  /** Resolves with the reason when the probe has ended, asked to or not. */
  ended: Promise<string>
  stop: Stop
}

export type ProbeHost = {
  /** The variable that sets how the probe sends and receives mail; null: the stored account does. */
  readonly mailVariable: string | null
  /** Whether the probe's folder has an identity for this plan, with the keys that the coordinator knows. */
  isEnrolled(plan: ProbePlan, known: { rootX: string; probeX: string }): boolean
  /** With a token, the probe drops its identity and enrolls again. */
  start(plan: ProbePlan, enrollment: { token: string; rootX: string } | null): ProbeRun
  /** Never rejects. */
  testAccount(account: MailAccount): Promise<AccountTest>
  /** Null if the domain of the address is not at a provider that we know. */
  findProvider(address: string): Promise<KnownProvider | null>
}
