/** The mail server rejects the address of one or more probes by policy. */
import { blockedWarning } from '../../evaluation/blocked.ts'
import { acrossLocations, type BlockedLocation, type Kind, withOthers } from '../kind.ts'

export const senderBlocked: Kind<{ locations: BlockedLocation[] }> = {
  observe: ({ blocks }) => acrossLocations(blocks),
  // The evaluation remembers a rejection until a test from that location passes.
  isOver: () => true,
  describe: ({ locations }) =>
    withOthers(
      locations.map(blockedWarning),
      locations.map(({ region }) => region),
    ),
  notices: ({ locations }) => locations.map((location) => ({ ...location, text: blockedWarning(location) })),
}
