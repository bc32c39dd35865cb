import { type Static, Type } from 'typebox'
import { classifyAddress, createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import { createResolver, resolveHost } from '../../../common/smtp/mx.ts'
import { readPastedHost } from '../../contract/monitors/pasted-host.ts'
import { nameSchemas } from '../../contract/names.ts'
import { field, query, Text, Truth } from '../../contract/schemas.ts'
import { lookupMsMax } from '../../flow/monitors/look-up-routes.ts'
import type { ApiContext, ApiServer } from '../context.ts'

const host = Type.String({
  maxLength: 320,
  expects: 'at most 320 characters',
  description: 'A host name or an IP address',
  examples: ['mail.acme.example'],
})
const PrivateAddresses = Type.Object({
  addresses: Type.Array(Text, {
    description: 'Its private addresses that are not allowed. Empty if it has a usable one, or is not found',
    examples: [['10.0.0.25']],
  }),
  has_built_in_probe: field(Truth, 'Only that probe obeys the setting `monitored_networks`', true),
})
nameSchemas({ PrivateAddresses })

/** Only for the operator, because it shows what the coordinator's own DNS knows. */
export function registerPrivateAddresses(app: ApiServer, { setup, settings }: ApiContext): void {
  const schema = {
    tags: ['monitors'],
    operationId: 'findPrivateAddresses',
    summary: "Find a host's private addresses that are not allowed yet",
    description: 'The coordinator looks the host up, and connects to nothing.',
    querystring: query({ host }),
    response: { 200: PrivateAddresses },
  }
  const options = { config: { needs: 'operator' }, schema } as const
  app.get(
    '/monitors/private-addresses',
    options,
    async (request): Promise<Static<typeof PrivateAddresses>> => {
      const resolver = createResolver(setup.dnsServers, lookupMsMax)
      const found = await resolveHost(readPastedHost(request.query.host).host, resolver).catch(
        () => undefined,
      )
      const policy = createAddressPolicy(settings.probeNetworks)
      const byKind = Object.groupBy(
        found?.addresses.map(({ address }) => address) ?? [],
        (address) => classifyAddress(address, policy).kind,
      )
      return {
        addresses: byKind.public || byKind.allowed ? [] : (byKind.private ?? []),
        has_built_in_probe: setup.builtIn !== undefined,
      }
    },
  )
}
