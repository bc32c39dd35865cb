import type { SendingAddresses } from '../../../contract/fleet/sending-addresses.ts'
import { CopyBlock } from '../../parts/copy.tsx'
import { Loaded, Panel } from '../../parts/panel.tsx'
import { type Column, Table } from '../../parts/table.tsx'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'

const columns: Column<SendingAddresses['locations'][number]>[] = [
  { label: 'Location', cell: ({ region }) => region },
  { label: 'IP addresses', cell: ({ addresses }) => addresses.join(', ') || 'not known' },
  {
    label: 'Sender',
    cell: ({ sender, uses_relay }) =>
      uses_relay ? `${sender}, through its mail provider` : (sender ?? 'none'),
  },
]

export function SendingAddressesPanel() {
  const { api } = useSession()
  const loading = useLoad(() => api.get('/sending-addresses'), '')
  return (
    <Panel title="Addresses to allowlist">
      <Loaded of={loading} what="the addresses">
        {({ addresses, locations }) => (
          <div class="stack">
            <p class="quiet">
              Needed only if a firewall or spam filter keeps the tests out. Allow all, because any location
              can take over a monitor.
            </p>
            <Table
              label="Sending addresses"
              columns={columns}
              rows={locations}
              keyOf={(location) => String(locations.indexOf(location))}
            />
            {addresses.length > 0 && <CopyBlock label="IP addresses" text={addresses.join('\n')} />}
          </div>
        )}
      </Loaded>
    </Panel>
  )
}
