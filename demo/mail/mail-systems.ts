/** The mail servers of the demo's further domains, and the switches that break them. */
import { join } from 'node:path'
import { errorMessage } from '../../common/errors.ts'
import { domainOf } from '../../common/mail/headers.ts'
import { serverReportsPath } from '../../coordinator/contract/reporters/reporters.ts'
import type { DkimKey } from '../../probe/sending/dkim-key.ts'
import type { Api } from '../api.ts'
import { freePort } from '../free-port.ts'
import { demoDomains, demoRegions, findCheckOf, findMonitor, returnAddress, returnDomain } from '../setup.ts'
import type { DemoState } from '../state.ts'
import { createSwitch } from '../switch.ts'
import { type ClientPorts, startClientServices } from './client-services.ts'
import { createDomainSigner } from './dkim.ts'
import { createFilter } from './filter.ts'
import { QueueServer, type QueueServerOptions } from './queue-server.ts'
import { Reporter } from './reporter.ts'

export const hostedRoles = ['stuck', 'lossy', 'cutOff', 'reported'] as const
export type HostedRole = (typeof hostedRoles)[number]
export const hostNameOf = (role: HostedRole): string => `mail.${demoDomains[role]}`

export const cutOffRegion = 'ap'
/** Longer than a lost message takes to be refuted, or two losses in a row would be an outage. */
const loseEveryMs = 13_000

type Options = { api: Api; apiUrl: string; dataDir: string; ports: DemoState['ports']; dkim: DkimKey }
export type MailSystems = Awaited<ReturnType<typeof startMailSystems>>

export async function startMailSystems(options: Options) {
  const { api, apiUrl, dataDir, ports } = options
  const responderPort = ports.reference ?? 0
  // Monitors from an earlier start have the ports.
  const monitors = await Promise.all(hostedRoles.map((role) => findMonitor(api, demoDomains[role])))
  const portOf = async (step: keyof ClientPorts) => (await findCheckOf(api, step))?.target.port ?? freePort()
  const clientPorts = { imap: await portOf('imap'), submission: await portOf('submission') }
  const filterPort = await freePort()
  const filter = createFilter(filterPort, responderPort)
  const reporter = new Reporter(hostNameOf('stuck'))
  const switches = {
    stuck: createSwitch((isBroken) => (isBroken ? filter.stop() : filter.start())),
    lossy: createSwitch(),
    cutOff: createSwitch(),
  }
  let lostMs = 0
  const specialities: Record<HostedRole, Partial<QueueServerOptions>> = {
    stuck: { nextPortFor: () => filterPort, onDelivered: (mail) => reporter.noteDelivery(mail) },
    lossy: {
      loses() {
        const isDue = switches.lossy.isBroken() && performance.now() >= lostMs + loseEveryMs
        if (isDue) lostMs = performance.now()
        return isDue
      },
    },
    cutOff: { ignores: (sender) => switches.cutOff.isBroken() && sender === returnAddress(cutOffRegion) },
    reported: {},
  }
  const startServer = async (role: HostedRole, at: number) => {
    const port = monitors[at]?.target.port ?? (await freePort())
    const hostName = hostNameOf(role)
    const folder = join(dataDir, 'queues', demoDomains[role])
    const server = new QueueServer({
      hostName,
      port,
      folder,
      nextPortFor: () => responderPort,
      ...specialities[role],
    })
    await server.start().catch((error: unknown) => {
      throw new Error(`${hostName} cannot use its port ${port}: ${errorMessage(error)}`)
    })
    return { role, port, server }
  }

  await filter.start()
  const servers = await Promise.all(hostedRoles.map(startServer))
  const stuck = servers.find(({ role }) => role === 'stuck')?.server
  const stopClientServices = await startClientServices(hostNameOf('stuck'), clientPorts)
  const outgoing = await startOutgoing(options)
  return {
    servers,
    clientPorts,
    outgoingPort: outgoing.port,
    switches,
    async startReporter(customerId: string): Promise<void> {
      const token = await replaceReporter(api, customerId)
      reporter.start(apiUrl + serverReportsPath, token, () => stuck?.queue ?? [])
    },
    async stop(): Promise<void> {
      reporter.stop()
      filter.stop()
      stopClientServices()
      await Promise.all([...servers, outgoing].map(({ server }) => server.stop()))
    },
  }
}

/** The server through which the replies leave. It signs them, and delivers them to the probes. */
async function startOutgoing({ dataDir, ports, dkim }: Options) {
  const inboxPorts = new Map(demoRegions.map((region) => [returnDomain(region), ports[region]]))
  const port = await freePort()
  const server = new QueueServer({
    hostName: 'out.hosting.example',
    port,
    folder: join(dataDir, 'queues', 'outgoing'),
    nextPortFor: (recipient) => inboxPorts.get(domainOf(recipient)),
    sign: await createDomainSigner(dkim),
  })
  await server.start()
  return { port, server }
}

/** A token is shown only once, so each start gets a new reporter. */
async function replaceReporter(api: Api, customer_id: string): Promise<string> {
  const name = hostNameOf('stuck')
  const { data } = await api.get<{ data: { id: string; name: string }[] }>('/v1/reporters?limit=500')
  for (const { id } of data.filter((one) => one.name === name)) await api.delete(`/v1/reporters/${id}`)
  return (await api.post<{ token: string }>('/v1/reporters', { name, customer_id })).token
}
