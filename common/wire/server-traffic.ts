/** What a reporter counts in the log about other people's mail. It names no address, login or subject. */
import { type Static, Type } from 'typebox'
import { literals, nullable, strict } from './schema.ts'
import { Count, QueueId, Response } from './server-values.ts'

/** Rejections are those for policy. Unknown recipients and full mailboxes are in neither count. */
export const ProviderCounts = strict({
  /** A large receiving provider, or `other` for all the rest. A later reporter may know more of them. */
  provider: Type.String({ pattern: '^[a-z0-9_]{1,30}$' }),
  /** Recipients in the last `covered_s`. */
  delivered: Count,
  rejected: Count,
  /** The last half hour, or the last five outcomes of the week if those reach further back. */
  recent: strict({
    delivered: Count,
    rejected: Count,
    /** How many different recipients and messages were rejected. Counting stops at ten. */
    rejected_recipients: Count,
    rejected_messages: Count,
  }),
  last_rejection: nullable(strict({ response: Response, age_s: Count, delivered_since: Count })),
})
export type ProviderCounts = Static<typeof ProviderCounts>

/** One account sends far more than usual. The reporter decides that, because the history stays with it. */
export const Surge = strict({
  /** The message with which it began, so this is the same while it lasts. */
  id: QueueId,
  by: literals('login', 'local_user'),
  /** Its latest message, whose arrival in the log names the account. */
  queue_id: QueueId,
  /** In its busiest half hour, and in the busiest half hour of the account's history. */
  recipients: Count,
  usual_recipients: Count,
  since_s: Count,
})
export type Surge = Static<typeof Surge>

/** A fault that the log shows only as mail comes by. It is reported until the log shows its end. */
export const LastingFault = strict({
  /** The latest complaint or response, with the name of the filter or blocklist. */
  text: Response,
  /** How many messages it has affected, from `since_s` ago to `age_s` ago. */
  messages: Count,
  since_s: Count,
  age_s: Count,
})
export type LastingFault = Static<typeof LastingFault>

export const Traffic = strict({
  /** How far back the providers' counts go: about a day, or less after the installation. */
  covered_s: Count,
  /** A part of the log from that time could not be read, so the counts are lower bounds. */
  is_partial: Type.Boolean(),
  providers: Type.Array(ProviderCounts, { maxItems: 50 }),
  /** The largest first. Those that do not fit are in `omitted_surges`. */
  surges: Type.Array(Surge, { maxItems: 5 }),
  omitted_surges: Count,
  /** A filter fails, and mail is accepted without it. */
  open_filter: nullable(LastingFault),
  /** Senders are rejected because a blocklist's answer is the same for all of them. */
  broken_blocklist: nullable(LastingFault),
})
export type Traffic = Static<typeof Traffic>
