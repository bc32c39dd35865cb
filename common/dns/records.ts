/** The record types that we ask for, and how a response becomes an answer. */
import { type Answer, AUTHENTIC_DATA, type DecodedPacket } from 'dns-packet'

export type Mx = { exchange: string; priority: number }
/** RFC 6698 §2.1. `data` is hexadecimal, in lower case. */
export type Tlsa = { usage: number; selector: number; matchingType: number; data: string }

/** Names are in lower case without the final dot, so the root is empty. A TXT record's strings are joined. */
export type RecordData = {
  A: string
  AAAA: string
  CNAME: string
  PTR: string
  TXT: string
  /** The zone's primary name server. */
  SOA: string
  MX: Mx
  TLSA: Tlsa
}
export type RecordType = keyof RecordData

/** `budget` and `aborted` come from our own limits. */
export type DnsFailure =
  'servfail' | 'refused' | 'timeout' | 'unreachable' | 'malformed' | 'budget' | 'aborted'

export type DefiniteAnswer<T> = {
  /** `no_data`: the name exists, without such records. `no_name`: NXDOMAIN. */
  status: 'found' | 'no_data' | 'no_name'
  records: T[]
  /** The AD bit: the resolver says that it has validated the answer. */
  secure: boolean
  /** The end of the CNAME chain, or the name itself if it is not an alias. */
  canonicalName: string
  /** The resolver that answered. Absent for an invalid name, which is not queried. */
  server?: string
}
export type FailedAnswer = { status: 'failed'; reason: DnsFailure }
export type DnsAnswer<T> = DefiniteAnswer<T> | FailedAnswer

export const failed = (reason: DnsFailure): FailedAnswer => ({ status: 'failed', reason })

export const normalName = (name: string): string => name.replace(/\.$/, '').toLowerCase()

/** RFC 1035 §2.3.4. dns-packet would encode any other name into a broken packet. */
export const isDnsName = (name: string): boolean =>
  name === '' ||
  (Buffer.byteLength(name) <= 253 &&
    name.split('.').every((label) => label !== '' && Buffer.byteLength(label) <= 63))

const aliasesMax = 16
const noError = 0
const serverFailure = 2
const nameError = 3

export function answerOf<T extends RecordType>(
  { flags = 0, answers = [] }: DecodedPacket,
  name: string,
  type: T,
  server: string,
): DnsAnswer<RecordData[T]> {
  const code = flags & 0xf
  if (code !== noError && code !== nameError) return failed(code === serverFailure ? 'servfail' : 'refused')
  const canonicalName = type === 'CNAME' ? name : followAliases(answers, name)
  if (canonicalName === undefined) return failed('malformed')
  const records = answers
    .filter((record) => record.type === type && normalName(record.name) === canonicalName)
    .map((record) => dataOf(record) as RecordData[T])
  const status = records.length > 0 ? 'found' : code === nameError ? 'no_name' : 'no_data'
  return { status, records, secure: (flags & AUTHENTIC_DATA) !== 0, canonicalName, server }
}

/** Undefined for a loop. */
function followAliases(answers: readonly Answer[], start: string): string | undefined {
  let name = start
  for (let followed = 0; followed <= aliasesMax; followed++) {
    const alias = answers.find((record) => record.type === 'CNAME' && normalName(record.name) === name)
    if (alias?.type !== 'CNAME') return name
    name = normalName(alias.data)
  }
  return undefined
}

function dataOf(record: Answer): RecordData[RecordType] | undefined {
  switch (record.type) {
    case 'A':
    case 'AAAA':
      return record.data
    case 'CNAME':
    case 'PTR':
      return normalName(record.data)
    case 'SOA':
      return normalName(record.data.mname)
    case 'TXT':
      return Buffer.concat([record.data].flat().map((part) => Buffer.from(part))).toString('utf8')
    case 'MX':
      return { exchange: normalName(record.data.exchange), priority: record.data.preference ?? 0 }
    case 'TLSA': {
      const { usage, selector, matchingType, certificate } = record.data
      return { usage, selector, matchingType, data: certificate.toString('hex') }
    }
    default:
      return undefined
  }
}
