/** Two separate lists: allowing a network for tests must not open it to customers' webhooks. */
import { ListField } from '../../forms/list-field.tsx'
import type { FieldSection } from './section.ts'

export const MonitoredNetworksField = () => (
  <ListField
    name="monitored_networks"
    label="Private networks to monitor (optional)"
    hint="Only for mail servers on this host (127.0.0.1) or at a private address. Separate several by commas"
  />
)

export const monitoredNetworks: FieldSection = {
  path: 'monitored-networks',
  member: 'monitored_networks',
  title: 'Private networks to monitor',
  about:
    'The built-in probe tests only public addresses, and those listed here. This does not allow alerts to ' +
    'be sent to them.',
  needsBuiltIn: true,
  value: ({ monitored_networks }) => monitored_networks.join(', '),
  Fields: MonitoredNetworksField,
}

export const destinationNetworks: FieldSection = {
  path: 'destination-networks',
  member: 'destination_networks',
  title: 'Private networks for alerts',
  about:
    'Needed only if an ntfy server, a webhook or the heartbeat is at a private address. Whoever can edit ' +
    'a contact can then send requests there, so list single addresses if you can.',
  value: ({ destination_networks }) => destination_networks.join(', '),
  Fields: () => (
    <ListField name="destination_networks" label="Addresses or networks" hint="Separate several by commas" />
  ),
}
