import type { ServerProblem, ServerReport, Trace } from '../../../common/wire/server-report.ts'

/** It is stored with incidents and notifications, so codes and fields may be added but never renamed. */
export type OfReporter = Pick<ServerReport, 'host' | 'system' | 'log'> & {
  source: 'reporter'
  code:
    | Trace['state']
    // Deferred during the SMTP session.
    | 'refused'
    | 'stopped'
    | 'responder_ignored'
    | 'responder_failed'
    | 'reply_missing'
  /** It is about the reply, or the message that a mailbox check submits. */
  is_outgoing: boolean
  /** The test is a mailbox check, which needs no responder. */
  for_mailbox?: true
  next?: Trace['next']
  next_name?: string | null
  queue_id?: string | null
  /** The server's own words, or the responder's reason code. */
  response?: string | null
  /** The last two are for the reporter's owner only. */
  queued?: number | undefined
  problem?: Problem | undefined
}

export type Problem = Pick<ServerProblem, 'part' | 'text'> | { part: 'spool_full' }
