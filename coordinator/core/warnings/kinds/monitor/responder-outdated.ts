/** The root key was replaced, and the monitor's responder has not replied under the new one yet. */
import { replaceKeyOptions } from '../../../monitors/responder-commands.ts'
import type { Kind } from '../../kind.ts'

/** All responders count as one server, so that a team with 5,000 round trips gets one message. */
const servers = ['every responder']

export const responderOutdated: Kind<{ root_key: string; servers: string[] }> = {
  title: 'Responder needs the new root key',
  observe: ({ awaited_root_key: awaited }) =>
    awaited
      ? [{ key: '', urgency: 'high', since_ms: awaited.since_ms, facts: { root_key: awaited.key, servers } }]
      : [],
  isOver: () => true,
  brief: () => ({
    forms: ['responder needs the new root key'],
    notes: ['No alerts until then', 'The dashboard has the command'],
  }),
  describe: ({ root_key }) =>
    "Mailscout's root key was replaced, so round trips send no alerts until their responder has the new " +
    "one. On each mail server, run the command from the monitor's Installation steps again. With the " +
    `Debian package, run "mailscout-responder-setup ${replaceKeyOptions(root_key)}" as root. ` +
    'For a mailbox agent or on Windows, put the key into "root_keys" instead',
  isSevere: () => true,
  serversOf: (facts) => facts.servers,
}
