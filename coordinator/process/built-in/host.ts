/**
 * What the coordinator needs to run its built-in probe. bin/serve implements it, because the coordinator may
 * not import the probe.
 */

import type { MailSetting } from '../../../common/wire/probe-mail.ts'
import type { Stop } from '../../helpers/background.ts'

/** `mail` only gives the probe a start. Its changes and its login come over the link, as for any probe. */
export type ProbePlan = { mail: MailSetting; networks: readonly string[] }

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
  /** Whether the probe's folder has a usable identity, with the keys that the coordinator knows. */
  isEnrolled(known: { rootX: string; probeX: string }): Promise<boolean>
  /** With a token, the probe drops its identity and enrolls again. */
  start(plan: ProbePlan, enrollment: Enrollment | null): ProbeRun
}
