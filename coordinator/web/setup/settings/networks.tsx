/** Two separate lists: allowing a network for tests must not open it to customers' webhooks. */
import { ListField } from '../../forms/list-field.tsx'
import type { Section } from './section.ts'

const Networks = ({ of }: { of: readonly string[] }) =>
  of.length === 0 ? null : <p class="destination strong">{of.join(', ')}</p>

export const MonitoredNetworksField = () => (
  <ListField
    name="monitored_networks"
    label="Private networks to monitor (optional)"
    hint="Only for mail servers on this host (127.0.0.1) or at a private address. Separate several by commas"
  />
)

export const monitoredNetworks: Section = {
  path: 'monitored-networks',
  member: 'monitored_networks',
  title: 'Private networks to monitor',
  about:
    'The built-in probe tests only public addresses, and those listed here. This does not allow alerts to ' +
    'be sent to them.',
  add: 'Add networks to monitor',
  blank: () => [],
  needsBuiltIn: true,
  Summary: ({ settings }) => <Networks of={settings.monitored_networks} />,
  Fields: MonitoredNetworksField,
}

export const destinationNetworks: Section = {
  path: 'destination-networks',
  member: 'destination_networks',
  title: 'Private networks for alerts',
  about:
    'Needed only if a contact’s ntfy server or webhook is at a private address. Every customer can then ' +
    'send requests there, so list single addresses if you can.',
  add: 'Add networks for alerts',
  blank: () => [],
  Summary: ({ settings }) => <Networks of={settings.destination_networks} />,
  Fields: () => (
    <ListField name="destination_networks" label="Addresses or networks" hint="Separate several by commas" />
  ),
}
