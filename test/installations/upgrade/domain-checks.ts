/** A 0.3 probe does not know a blocklist's `codes`, which must not cost it the whole domain check. */
import assert from 'node:assert/strict'
import type { Static } from 'typebox'
import type { DomainDetail } from '../../../coordinator/contract/domains/domains.ts'
import { demoDomains, demoRegions } from '../../../demo/setup.ts'
import type { TestResolver } from '../../support/servers/resolver.ts'
import { api, operatorKey, url } from './installation.ts'
import { eventually, list } from './observe.ts'

export async function checkDomainWithBlocklistCodes(dns: TestResolver): Promise<void> {
  const response = await fetch(`${url}/v1/settings`, {
    method: 'PATCH',
    headers: { authorization: `Bearer ${operatorKey}`, 'content-type': 'application/json' },
    body: JSON.stringify({ blocklists: [{ zone: 'blocklist.example', codes: '127.0.0.[2;4..7]' }] }),
  })
  assert.equal(response.status, 200, await response.text())
  // Published only now, so that no earlier check can have seen it.
  dns.table[`_dmarc.${demoDomains.customer}`] = { TXT: ['v=DMARC1; p=reject'] }
  const [domain] = await list('domains', 'id')
  await api.post(`/v1/domains/${domain?.id}/check`, {})
  await eventually('every location reports the new DMARC record', async () => {
    const { checks } = await api.get<Static<typeof DomainDetail>>(`/v1/domains/${domain?.id}`)
    const locations = checks.find(({ check }) => check === 'dmarc')?.locations ?? []
    return locations.filter(({ status }) => status === 'good').length === demoRegions.length
  })
}
