/** All kinds of warning. A new kind is a file in `kinds` and a line here. */

import type { ServerEvidence } from '../reporters/evidence.ts'
import type { Kind, TestOutcome } from './kind.ts'
import { aggregateReportKinds } from './kinds/aggregate-reports.ts'
import { certificateExpires } from './kinds/certificate-expires.ts'
import { deliverabilityKinds } from './kinds/deliverability.ts'
import { filedAsJunk } from './kinds/filed-as-junk.ts'
import { mailLoss } from './kinds/mail-loss.ts'
import { nearLimit } from './kinds/near-limit.ts'
import { oauthRejected } from './kinds/oauth-rejected.ts'
import { queuePiling } from './kinds/queue-piling.ts'
import { reporterSilent } from './kinds/reporter-silent.ts'
import { responderOutdated } from './kinds/responder-outdated.ts'
import { routeFailing } from './kinds/route-failing.ts'
import { senderBlocked } from './kinds/sender-blocked.ts'
import { spoolFull } from './kinds/spool-full.ts'

/** In the order of a monitor's `notices`. */
const kinds = {
  mail_loss: mailLoss,
  sender_blocked: senderBlocked,
  filed_as_junk: filedAsJunk,
  route_failing: routeFailing,
  certificate_expires: certificateExpires,
  near_limit: nearLimit,
  oauth_rejected: oauthRejected,
  responder_outdated: responderOutdated,
  ...deliverabilityKinds,
  ...aggregateReportKinds,
}

export type WarningKind = keyof typeof kinds
export const warningKinds = Object.keys(kinds) as WarningKind[]

/** The facts of a warning are only ever passed back to the kind that made them. */
export const kindOf = (name: WarningKind): Kind<object> => kinds[name]

/** These are about a reporter's server instead of a monitor. */
const serverKinds = { queue_piling: queuePiling, spool_full: spoolFull, reporter_silent: reporterSilent }

export type ServerWarningKind = keyof typeof serverKinds
export const serverWarningKinds = Object.keys(serverKinds) as ServerWarningKind[]
export const serverKindOf = (name: ServerWarningKind): Kind<object, ServerEvidence> => serverKinds[name]

export type AnyWarningKind = WarningKind | ServerWarningKind
export const allWarningKinds: AnyWarningKind[] = [...warningKinds, ...serverWarningKinds]
const allKinds = { ...kinds, ...serverKinds }

/** What a kind can do without evidence, such as wording its facts. */
export const traitsOf = (name: AnyWarningKind): Omit<Kind<object>, 'observe' | 'isOver' | 'changesAt'> =>
  allKinds[name]

export const suggestsWarning = (test: TestOutcome, nowMs: number): boolean =>
  warningKinds.some((name) => kindOf(name).isSuggestedBy?.(test, nowMs))
