/** Replies land in the spam folder of one or more probes, or a mailbox check's messages in its own. */
import { arrivalOf } from '../../../../../common/monitor-types/kinds.ts'
import { filingOf, ownSpamFolderWarning, spamFolderWarning } from '../../../monitors/junk-returns.ts'
import type { JunkLocation } from '../../evidence.ts'
import { acrossLocations, type Kind } from '../../kind.ts'

export const filedAsJunk: Kind<{ locations: JunkLocation[]; in_mailbox?: true }> = {
  title: 'Replies in spam folder',
  observe({ junk, settings }) {
    const where = settings && arrivalOf(settings.kind) === 'mailbox' && ({ in_mailbox: true } as const)
    return acrossLocations(junk).map((seen) => ({ ...seen, facts: { ...seen.facts, ...where } }))
  },
  // A location stays in the evidence until a reply reaches its inbox.
  isOver: () => true,
  brief: ({ in_mailbox }) =>
    in_mailbox
      ? { forms: ['incoming tests land in the spam folder'], notes: ["Check the mailbox's filter"] }
      : {
          forms: ['outgoing mail lands in the spam folder'],
          notes: ['Check SPF, DKIM, DMARC and blocklists'],
        },
  describe: ({ locations, in_mailbox }) =>
    in_mailbox
      ? ownSpamFolderWarning
      : spamFolderWarning([...new Set(locations.map(({ return_address }) => return_address))].join(', ')),
  byLocation: ({ locations, in_mailbox }) =>
    locations.map((location) => ({
      ...location,
      text: in_mailbox ? ownSpamFolderWarning : spamFolderWarning(location.return_address),
    })),
  isSuggestedBy: (test) => filingOf(test) === 'junk',
}
