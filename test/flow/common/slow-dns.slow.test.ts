/** A recursive resolver answers at once from its cache, and takes seconds if a name server is down. */
import { test } from 'vitest'
import { createDnsClient } from '../../../common/dns/client.ts'
import { resolveHost } from '../../../common/http/resolve.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { createResolver } from '../../../common/smtp/mx.ts'
import { lookUpRecords } from '../../../coordinator/flow/fleet/probe-records.ts'
import { testResolver } from '../../support/servers/resolver.ts'

const { signal } = new AbortController()
const name = 'mail.test'

const clients: Record<string, (servers: string[]) => () => Promise<unknown>> = {
  'tests and discovery'(servers) {
    const resolver = createResolver(servers)
    return () => resolver.resolve4(name)
  },
  'deliverability checks'(servers) {
    const client = createDnsClient({ runtime, servers, signal, lookupsMax: 10 })
    return () => client.ask(name, 'A', { fresh: true })
  },
  'HTTP requests': (nameServers) => () => resolveHost(name, { signal, nameServers }),
  "a probe's records": (servers) => () => lookUpRecords(name, undefined, servers),
}

test.concurrent.for(Object.entries(clients))(
  '%s: after five quick answers, one of 2.6 s passes',
  async ([_, create], { expect }) => {
    using dns = await testResolver({ [name]: { A: ['192.0.2.1'] } })
    const lookUp = create([dns.address])
    const quick = await lookUp()
    for (let count = 1; count < 5; count++) await lookUp()
    dns.delayMs = 2600
    expect(await lookUp()).toEqual(quick)
  },
)
