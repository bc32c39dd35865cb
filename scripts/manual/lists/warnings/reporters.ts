import type { WarningKind } from '../../../../coordinator/core/warnings/kinds.ts'
import type { HelpWithAdvice } from './help.ts'

export const aboutReporters: Record<WarningKind<'reporter'>, HelpWithAdvice> = {
  queue_piling: {
    means: `At least 20 messages for 5 recipients are deferred for one domain or with one response, and the
      oldest has waited 30 minutes. Each hour of waiting requires 2 more messages, so about 40 after ten
      hours. Full and unknown mailboxes are left out.`,
    todo: 'Fix what the response names, and flush the queue.',
  },
  spool_full: {
    means: `The queue's disk has less than 10 % and less than 50 GiB free above the mail system's own minimum,
      or fewer than 10,000 free inodes.`,
    todo: 'Make room before the server refuses mail.',
  },
  provider_rejecting: {
    means: `A receiving provider rejected more of the server's real mail than it accepted, with at least 3
      recipients and 2 messages. That is measured over 30 minutes, or over the last 5 outcomes on a quiet
      server. Unknown recipients and full mailboxes are left out. The warning clears once the provider
      accepts four of five recent messages. It also clears after a run of deliveries without a rejection. That
      run must have at least two deliveries, and at least half of all recent deliveries.`,
    todo: 'Follow the warning, which names the record to repair or who can lift the block.',
  },
  sending_surge: {
    means: `A login or local user sent to 500 recipients in 30 minutes, and to ten times as many as at its
      usual peak. Each account has its own warning, up to 20, which clears about a day after the surge.`,
    todo: 'Find the account with the command in the warning. If its mail is spam, change its password.',
  },
  filter_open: {
    means: 'At least 3 messages were accepted without a failing filter, over at least 5 minutes.',
    todo: `Start the filter. Mail servers do not log that a filter works again, so the warning clears only
      once new mail has passed without the fault, or after a week.`,
  },
  blocklist_broken: {
    means: 'A blocklist that the server asks rejects every sender, and has cost at least 3 messages.',
    todo: `Remove the list, or ask it through your own resolver. The warning clears once new mail has passed
      without the fault, or after a week.`,
  },
  reporter_silent: {
    means: 'The reporter has sent nothing for 10 minutes.',
    todo: 'Check the server, or revoke its reporter.',
  },
}
