/** All kinds of warning. A new kind is a file in `kinds` and a line here. */

import type { Kind, TestOutcome } from './kind.ts'
import { certificateExpires } from './kinds/certificate-expires.ts'
import { deliverabilityKinds } from './kinds/deliverability.ts'
import { filedAsJunk } from './kinds/filed-as-junk.ts'
import { mailLoss } from './kinds/mail-loss.ts'
import { nearLimit } from './kinds/near-limit.ts'
import { oauthRejected } from './kinds/oauth-rejected.ts'
import { responderOutdated } from './kinds/responder-outdated.ts'
import { routeFailing } from './kinds/route-failing.ts'
import { senderBlocked } from './kinds/sender-blocked.ts'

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
}

export type WarningKind = keyof typeof kinds
export const warningKinds = Object.keys(kinds) as WarningKind[]

/** The facts of a warning are only ever passed back to the kind that made them. */
export const kindOf = (name: WarningKind): Kind<object> => kinds[name]

export const suggestsWarning = (test: TestOutcome, nowMs: number): boolean =>
  warningKinds.some((name) => kindOf(name).isSuggestedBy?.(test, nowMs))
