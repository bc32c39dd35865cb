/** The mail server rejects the address of one or more probes by policy. */
import { blockedWarning } from '../../../evaluation/blocked.ts'
import type { BlockedLocation } from '../../evidence.ts'
import { acrossLocations, type Kind, withOthers } from '../../kind.ts'

export const senderBlocked: Kind<{ locations: BlockedLocation[] }> = {
  title: 'Probe rejected',
  observe: ({ blocks }) => acrossLocations(blocks),
  // The evaluation remembers a rejection until a test from that location passes.
  isOver: () => true,
  brief: ({ locations }) => ({
    forms: [
      `server rejects our probe in ${[...new Set(locations.map(({ region }) => region))].join(', ')}`,
      'server rejects our probe',
    ],
    quote: locations[0]?.words,
    notes: ['Allowlist it'],
  }),
  describe: ({ locations }) =>
    withOthers(
      locations.map(blockedWarning),
      locations.map(({ region }) => region),
    ),
  byLocation: ({ locations }) =>
    locations.map((location) => ({ ...location, text: blockedWarning(location) })),
}
