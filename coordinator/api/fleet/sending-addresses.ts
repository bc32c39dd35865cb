import { SendingAddresses } from '../../contract/fleet/sending-addresses.ts'
import { isPublic } from '../../core/fleet/probe-addresses.ts'
import { listPlaces } from '../../store/fleet/probe-checks.ts'
import type { ApiContext, ApiServer } from '../context.ts'

export function registerSendingAddresses(app: ApiServer, { database }: ApiContext): void {
  app.get(
    '/sending-addresses',
    {
      config: { needs: 'read' },
      schema: {
        tags: ['probes'],
        operationId: 'getSendingAddresses',
        summary: "Show the probes' addresses, for allowlists",
        description: 'Any probe can take over a monitor. Private addresses are shown only to the operator.',
        response: { 200: SendingAddresses },
      },
    },
    async ({ identity }) => {
      const locations = (await listPlaces(database.system)).map((place) => ({
        region: place.region,
        addresses: place.addresses.filter((address) => identity.customer_id === null || isPublic(address)),
        sender: place.return_address,
        uses_relay: Boolean(place.relay),
      }))
      return { addresses: [...new Set(locations.flatMap(({ addresses }) => addresses))], locations }
    },
  )
}
