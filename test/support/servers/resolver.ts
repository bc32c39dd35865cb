/** A recursive resolver on loopback that answers from a table, over UDP and TCP, with the flags of DNSSEC. */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import packet, { type Answer, type Packet } from 'dns-packet'

export type Entry = {
  A?: string[]
  AAAA?: string[]
  /** `PRIORITY HOST` */
  MX?: string[]
  TXT?: string[]
  /** `USAGE SELECTOR TYPE HEX` */
  TLSA?: string[]
  CNAME?: string
  /** `bogus`: SERVFAIL unless the query has CD. */
  fault?: 'servfail' | 'refused' | 'silent' | 'bogus'
}
/** Other names do not exist. `*.NAME` stands for all names below NAME. */
export type Table = Record<string, Entry>

export type TestResolver = {
  address: string
  table: Table
  /** Zones whose answers have AD. The root is signed as long as it `validates`. */
  signed: string[]
  validates: boolean
  /** How long an answer over UDP takes. */
  delayMs: number
  /** `TYPE NAME`, then ` CD` and ` TCP` where they apply. */
  asked: string[]
  /** Replaces the response to a query over UDP by any number of datagrams. */
  tamper: (response: Buffer, asked: string) => Buffer[]
  [Symbol.dispose](): void
}

const codes = { servfail: 2, bogus: 2, no_name: 3, refused: 5 }

export async function testResolver(table: Table = {}, signed: string[] = []): Promise<TestResolver> {
  const { udp, tcp, port } = await listenOnBoth()
  const delayed: NodeJS.Timeout[] = []
  const resolver: TestResolver = {
    address: `127.0.0.1:${port}`,
    table,
    signed,
    validates: true,
    delayMs: 0,
    asked: [],
    tamper: (response) => [response],
    [Symbol.dispose]() {
      for (const timer of delayed) clearTimeout(timer)
      udp.close()
      tcp.close()
    },
  }
  udp.on('message', (query, from) => {
    const response = respond(resolver, packet.decode(query), '')
    if (response === undefined) return
    const truncated = { ...response, answers: [], flags: (response.flags ?? 0) | packet.TRUNCATED_RESPONSE }
    const bytes = packet.encode(packet.encodingLength(response) > 1232 ? truncated : response)
    for (const datagram of resolver.tamper(bytes, resolver.asked.at(-1) ?? '')) {
      const send = () => udp.send(datagram, from.port, from.address)
      if (resolver.delayMs === 0) send()
      else delayed.push(setTimeout(send, resolver.delayMs))
    }
  })
  tcp.on('connection', (socket) => {
    socket.on('error', () => {})
    socket.once('data', (query: Buffer) => {
      const response = respond(resolver, packet.streamDecode(query), ' TCP')
      if (response !== undefined) socket.end(packet.streamEncode(response))
    })
  })
  return resolver
}

async function listenOnBoth() {
  for (;;) {
    const tcp = createServer()
    await once(tcp.listen(0, '127.0.0.1'), 'listening')
    const { port } = tcp.address() as AddressInfo
    const udp = createSocket('udp4')
    try {
      await once(udp.bind(port, '127.0.0.1'), 'listening')
      return { udp, tcp, port }
    } catch {
      // The same port was taken for UDP.
      tcp.close()
      udp.close()
    }
  }
}

function respond(resolver: TestResolver, query: Packet, transport: string): Packet | undefined {
  const { id, questions = [], flags = 0 } = query
  const { name = '', type = 'A' } = questions[0] ?? {}
  const isUnchecked = (flags & packet.CHECKING_DISABLED) !== 0
  resolver.asked.push(`${type} ${name}${isUnchecked ? ' CD' : ''}${transport}`)
  const answers: Answer[] = []
  let owner = name
  let entry = find(resolver.table, owner)
  while (entry?.CNAME !== undefined && answers.length < 20) {
    answers.push({ type: 'CNAME', name: owner, data: entry.CNAME })
    owner = entry.CNAME
    entry = find(resolver.table, owner)
  }
  const isIgnored = entry?.fault === 'bogus' && (isUnchecked || !resolver.validates)
  const fault = isIgnored ? undefined : entry?.fault
  if (fault === 'silent') return undefined
  if (fault !== undefined) return { type: 'response', id, questions, flags: codes[fault] }
  const isSigned = name === '.' || resolver.signed.some((zone) => `.${owner}`.endsWith(`.${zone}`))
  const secure = resolver.validates && isSigned ? flags & packet.AUTHENTIC_DATA : 0
  answers.push(...recordsOf(entry ?? {}, owner).filter((record) => record.type === type))
  return { type: 'response', id, questions, answers, flags: secure | (entry ? 0 : codes.no_name) }
}

function find(table: Table, name: string): Entry | undefined {
  if (name === '.') return table[name] ?? {}
  const labels = name.toLowerCase().split('.')
  const wildcards = labels.map((_, at) => ['*', ...labels.slice(at + 1)].join('.'))
  return [labels.join('.'), ...wildcards].map((key) => table[key]).find((entry) => entry !== undefined)
}

function recordsOf({ A = [], AAAA = [], MX = [], TXT = [], TLSA = [] }: Entry, name: string): Answer[] {
  return [
    ...A.map((data): Answer => ({ type: 'A', name, data })),
    ...AAAA.map((data): Answer => ({ type: 'AAAA', name, data })),
    ...TXT.map((text): Answer => ({ type: 'TXT', name, data: text.match(/.{1,200}/gs) ?? [''] })),
    ...MX.map((text): Answer => {
      const [priority, exchange = ''] = text.split(' ')
      return { type: 'MX', name, data: { preference: Number(priority), exchange } }
    }),
    ...TLSA.map((text): Answer => {
      const [usage = 0, selector = 0, matchingType = 0] = text.split(' ').map(Number)
      const certificate = Buffer.from(text.split(' ')[3] ?? '', 'hex')
      return { type: 'TLSA', name, data: { usage, selector, matchingType, certificate } }
    }),
  ]
}
