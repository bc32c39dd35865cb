/**
 * What the coordinator needs to run its built-in probe. bin/serve implements it, because the coordinator may
 * not import the probe.
 */

import type { AccessTokens } from '../../../common/oauth.ts'
import type { Stop } from '../../helpers/background.ts'
import type { MailAccount } from '../../settings/mail-account.ts'

export type ProbePlan = { account: MailAccount | null; networks: readonly string[] }

export type AccountTest = {
  ok: boolean
  steps: { name: 'mailbox' | 'relay' | 'delivery'; ok: boolean; detail: string; reason_code?: string }[]
}

/** `rootKids`: the thumbprints of the installation's root key and of those that it replaced. */
export type Enrollment = { token: string; rootKids: readonly string[] }

export type ProbeRun = {
  /** Resolves once the probe runs tests. Stays pending if the probe exits before that. */
  ready: Promise<void>
  /** Resolves with the reason when the probe exits, on request or not, or is ended because it hangs. */
  ended: Promise<string>
  stop: Stop
}

export type ProbeHost = {
  /** The environment variable that sets the probe's mail account. Null if the stored one is used. */
  readonly mailVariable: string | null
  /** Whether the probe's folder has an identity for this plan, with the keys that the coordinator knows. */
  isEnrolled(plan: ProbePlan, known: { rootX: string; probeX: string }): Promise<boolean>
  /** With a token, the probe drops its identity and enrolls again. `tokens` are for OAuth. */
  start(plan: ProbePlan, enrollment: Enrollment | null, tokens?: AccessTokens): ProbeRun
  /** Never rejects. */
  testAccount(account: MailAccount, tokens?: AccessTokens): Promise<AccountTest>
}
