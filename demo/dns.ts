/**
 * The name server of the demo. It answers for the made-up domains, so that the demo has a domain to
 * show without sending outside queries for it. Other names come from monitors that the user has added, and
 * are forwarded to the real resolver.
 */
import { createSocket } from 'node:dgram'
import { lookup, Resolver } from 'node:dns/promises'
import { once } from 'node:events'
import packet, { type Answer, type Packet, type Question } from 'dns-packet'
import { exchange } from '../common/dns/exchange.ts'
import { normalName, type RecordType } from '../common/dns/records.ts'
import { isWithin } from '../common/domains.ts'
import { dnsQueryMsMax } from '../common/limits.ts'
import { domainOf } from '../common/mail/headers.ts'
import { systemRuntime as runtime } from '../common/runtime.ts'
import type { DkimKey } from '../probe/sending/dkim-key.ts'
import { senderNames } from './samples/reports.ts'
import { demoRegions, returnAddress, watchedDomains } from './setup.ts'

const zoneWith = (dkim: DkimKey): Answer[] => [
  ...watchedDomains.flatMap((domain): Answer[] => [
    { name: domain, type: 'MX', data: { preference: 10, exchange: `mx.${domain}` } },
    { name: domain, type: 'TXT', data: 'v=spf1 mx -all' },
    { name: `mx.${domain}`, type: 'A', data: '192.0.2.25' },
    // The monitors name this host, because an MX on loopback would be a fault of the domain.
    { name: `mail.${domain}`, type: 'A', data: '127.0.0.1' },
    { name: `_dmarc.${domain}`, type: 'TXT', data: 'v=DMARC1; p=quarantine' },
    // One string of a TXT record holds 255 bytes (RFC 1035 §3.3).
    {
      name: `${dkim.selector}._domainkey.${domain}`,
      type: 'TXT',
      data: dkim.record.value.match(/.{1,255}/g) ?? [],
    },
  ]),
  // For the checks on the probes' pages. The demo's mail does not follow these records.
  ...demoRegions.flatMap((region, index): Answer[] => {
    const name = domainOf(returnAddress(region))
    return [
      { name, type: 'A', data: `192.0.2.${121 + index}` },
      { name, type: 'MX', data: { preference: 10, exchange: name } },
      { name, type: 'TXT', data: 'v=spf1 a -all' },
      { name: `${121 + index}.2.0.192.in-addr.arpa`, type: 'PTR', data: name },
    ]
  }),
  ...Object.entries(senderNames).flatMap(([address, name]): Answer[] => [
    { name: `${address.split('.').reverse().join('.')}.in-addr.arpa`, type: 'PTR', data: name },
    ...(name.startsWith('mx.') ? [] : [{ name, type: 'A', data: address } as const]),
  ]),
]
/** With the addresses for documentation (RFC 5737), which the sample reports use. */
const ownZones = ['example', '2.0.192.in-addr.arpa', '100.51.198.in-addr.arpa', '113.0.203.in-addr.arpa']
const serverFailure = 2
const nameError = 3

type Response = Pick<Packet, 'answers'> & { flags: number }

/** `resolvers` are the upstream servers; empty means the system's. Resolves with this server's address. */
export async function startDemoDns(resolvers: readonly string[], dkim: DkimKey): Promise<string> {
  const zone = zoneWith(dkim)
  const socket = createSocket('udp4').on('message', async (message, from) => {
    try {
      const { id, flag_cd, questions = [] } = packet.decode(message)
      const [question] = questions
      if (question === undefined) return
      const name = normalName(question.name)
      const isOurs = name === '' || isWithin(name, ownZones)
      const response = isOurs
        ? ownAnswer(zone, name, question)
        : await realAnswer(question, flag_cd, resolvers)
      const flags = response.flags | packet.RECURSION_DESIRED | packet.RECURSION_AVAILABLE
      socket.send(
        packet.encode({ ...response, type: 'response', id, flags, questions }),
        from.port,
        from.address,
      )
    } catch {
      // Not a DNS query, or a record that cannot be forwarded. The client times out.
    }
  })
  await once(socket.bind(0, '127.0.0.1'), 'listening')
  socket.unref()
  return `127.0.0.1:${socket.address().port}`
}

function ownAnswer(zone: readonly Answer[], name: string, { type }: Question): Response {
  const records = zone.filter((record) => record.name === name)
  const exists = records.length > 0 || name === ''
  return { flags: exists ? 0 : nameError, answers: records.filter((record) => record.type === type) }
}

async function realAnswer({ name, type }: Question, checkingDisabled: boolean, resolvers: readonly string[]) {
  const [server = '127.0.0.1'] = resolvers.length > 0 ? resolvers : new Resolver().getServers()
  const question = { name: normalName(name), type: type as RecordType, checkingDisabled }
  const response = await exchange(server, question, {
    runtime,
    timeoutMs: dnsQueryMsMax,
    signal: new AbortController().signal,
  })
  const { flags = serverFailure, answers = [] } = typeof response === 'string' ? {} : response
  if (type !== 'A' || (flags & 0xf) === 0) return { flags, answers }
  // A probe with a configured name server does not read the hosts file, which defines `localhost`.
  const known = await lookup(name, { family: 4 }).catch(() => undefined)
  return known === undefined
    ? { flags, answers }
    : { flags: 0, answers: [{ name, type, data: known.address }] }
}
