/** A name server on loopback that answers from a table. Names that are not in it do not exist. */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'

export type Zone = Record<
  string,
  { A?: string[]; MX?: string[]; TXT?: string[]; PTR?: string[]; SRV?: [host: string, port: number][] }
>

const counted = (text: string) => Buffer.from([text.length, ...Buffer.from(text)])
const name = (text: string) => Buffer.concat([...text.split('.').filter(Boolean).map(counted), Buffer.of(0)])
const numbers = (...values: number[]) => Buffer.from(values.flatMap((value) => [value >> 8, value & 255]))

/** By the number of the record type (RFC 1035 §3.2.2, RFC 2782). */
const dataOf = ({
  A = [],
  PTR = [],
  MX = [],
  TXT = [],
  SRV = [],
}: Zone[string]): Record<number, Buffer[]> => ({
  1: A.map((address) => Buffer.from(address.split('.').map(Number))),
  12: PTR.map(name),
  15: MX.map((host) => Buffer.concat([numbers(10), name(host)])),
  16: TXT.map(counted),
  33: SRV.map(([host, port]) => Buffer.concat([numbers(0, 0, port), name(host)])),
})

/** Changes to `zone` apply at once. */
export async function dnsServer(zone: Zone) {
  const socket = createSocket('udp4').on('message', (query, from) => {
    const labels: string[] = []
    let at = 12
    for (; query[at]; at += 1 + query.readUInt8(at))
      labels.push(query.toString('latin1', at + 1, at + 1 + query.readUInt8(at)))
    const records = zone[labels.join('.').toLowerCase()]
    const type = query.readUInt16BE(at + 1)
    const answers = (dataOf(records ?? {})[type] ?? []).map((data) =>
      Buffer.concat([numbers(0xc00c, type, 1, 0, 0, data.length), data]),
    )
    const header = numbers(query.readUInt16BE(0), records ? 0x8180 : 0x8183, 1, answers.length, 0, 0)
    socket.send([header, query.subarray(12, at + 5), ...answers], from.port, from.address)
  })
  await once(socket.bind(0, '127.0.0.1'), 'listening')
  return { address: `127.0.0.1:${socket.address().port}`, zone, close: () => void socket.close() }
}
