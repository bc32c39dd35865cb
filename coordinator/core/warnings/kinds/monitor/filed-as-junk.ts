/** Replies land in the spam folder of one or more probes. */
import { filingOf, spamFolderWarning } from '../../../monitors/junk-returns.ts'
import type { JunkLocation } from '../../evidence.ts'
import { acrossLocations, type Kind } from '../../kind.ts'

export const filedAsJunk: Kind<{ locations: JunkLocation[] }> = {
  title: 'Replies in spam folder',
  observe: ({ junk }) => acrossLocations(junk),
  // A location stays in the evidence until a reply reaches its inbox.
  isOver: () => true,
  describe: ({ locations }) =>
    spamFolderWarning([...new Set(locations.map(({ return_address }) => return_address))].join(', ')),
  byLocation: ({ locations }) =>
    locations.map((location) => ({ ...location, text: spamFolderWarning(location.return_address) })),
  isSuggestedBy: (test) => filingOf(test) === 'junk',
}
