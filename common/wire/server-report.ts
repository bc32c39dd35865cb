/**
 * What a reporter posts about its mail server every minute. Times are ages in seconds, so the server's clock
 * does not matter. Every text has had other people's addresses and subjects removed.
 */
import { type Static, Type } from 'typebox'
import { literals, nullable, Recipient, strict, Uuid } from './schema.ts'
import { Traffic } from './server-traffic.ts'
import { Count, QueueId, Response } from './server-values.ts'

export const serverReportBytesMax = 256 * 1024

const Name = Type.String({ minLength: 1, maxLength: 255 })

/** The last thing that the queue or the mail log says about one message. */
export const Trace = strict({
  /** `queued`: no attempt has ended yet. `rejected`: after DATA. `bounced`: after it was accepted. */
  state: literals('queued', 'deferred', 'held', 'discarded', 'redirected', 'rejected', 'bounced', 'sent'),
  queue_id: nullable(QueueId),
  /** Where the last attempt went. `command` includes the responder, as a pipe or as a service. */
  next: nullable(literals('filter', 'mailbox', 'command', 'server')),
  /** That server or service, as the log names it. */
  next_name: nullable(Name),
  response: nullable(Response),
})
export type Trace = Static<typeof Trace>

/** From responder.log. `reason` is the code for `ignored`, and the error for `not_sent`. */
export const ResponderEntry = strict({
  action: literals('answered', 'ignored', 'not_sent'),
  reason: nullable(Response),
})
export type ResponderEntry = Static<typeof ResponderEntry>

export const ReportedTest = strict({
  id: Uuid,
  /** The test message. */
  incoming: Type.Optional(Trace),
  responder: Type.Optional(ResponderEntry),
  /** The reply, or the message that a mailbox check submits. */
  outgoing: Type.Optional(Trace),
})
export type ReportedTest = Static<typeof ReportedTest>

/** The latest refusal of mail from a return domain, if the log does not have its test id. */
export const Refusal = strict({
  /** The client sees the last two as an acceptance. */
  action: literals('deferred', 'rejected', 'discarded', 'held'),
  /** A test address. Null if the log names none. */
  recipient: nullable(Recipient),
  response: Response,
  age_s: Count,
})
export type Refusal = Static<typeof Refusal>

/** The latest complaint in the mail log about a part that all mail depends on. `fatal`: one cannot start. */
export const ServerProblem = strict({
  part: literals('milter', 'policy_service', 'table', 'disk', 'transport', 'fatal'),
  text: Response,
  age_s: Count,
})
export type ServerProblem = Static<typeof ServerProblem>

/** The deferred messages for one recipient domain. `response` is their most frequent one. */
export const Deferral = strict({
  domain: Name,
  messages: Count,
  /** How many different recipients they are for. */
  recipients: Count,
  oldest_s: Count,
  newest_s: Count,
  response: Response,
})
export type Deferral = Static<typeof Deferral>

export const QueueFigures = strict({
  messages: Count,
  deferred: Count,
  held: Count,
  oldest_s: nullable(Count),
  /** The time limit ended the listing, so the figures are lower bounds. */
  is_partial: Type.Boolean(),
  /** The largest first. */
  deferrals: Type.Array(Deferral, { maxItems: 20 }),
})
export type QueueFigures = Static<typeof QueueFigures>

export const Spool = strict({
  free_bytes: Count,
  total_bytes: Count,
  /** Below this much free space, the mail system refuses mail. */
  needed_bytes: Count,
  /** Null on a file system that has no fixed number of inodes. */
  free_inodes: nullable(Count),
})
export type Spool = Static<typeof Spool>

export const ServerReport = strict({
  v: Type.Literal(1),
  host: Name,
  system: literals('postfix', 'exim'),
  is_running: Type.Boolean(),
  /** `journal`, or the path of the mail log. Null if none could be read. */
  log: nullable(Type.String({ pattern: '^(journal|/[\\w./+-]{1,200})$' })),
  /** Null if it could not be read. */
  queue: nullable(QueueFigures),
  spool: nullable(Spool),
  problems: Type.Array(ServerProblem, { maxItems: 5 }),
  refusals: Type.Array(Refusal, { maxItems: 100 }),
  /** Null if no log could be read. Reporters before 0.7.0 leave it out. */
  traffic: Type.Optional(nullable(Traffic)),
  /** Those that went wrong or are still under way come first. */
  tests: Type.Array(ReportedTest, { maxItems: 1000 }),
  /** How many tests and refusals did not fit. */
  omitted: Count,
})
export type ServerReport = Static<typeof ServerReport>

/** What a report says about the server as a whole. Only the reporter's owner may see it. */
export type ServerState = Omit<ServerReport, 'v' | 'tests'>
