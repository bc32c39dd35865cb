/** A DNS client that answers from a table, without sockets. Names that are not in it do not exist. */
import type { DnsClient } from '../../../common/dns/client.ts'
import { type DnsAnswer, failed, type RecordData, type RecordType } from '../../../common/dns/records.ts'

export type DnsTable = Record<string, { [T in RecordType]?: RecordData[T][] } | 'servfail' | undefined>

export const tableDns = (table: DnsTable): DnsClient => ({
  async ask<T extends RecordType>(name: string, type: T): Promise<DnsAnswer<RecordData[T]>> {
    const entry = table[name]
    if (entry === 'servfail') return failed('servfail')
    const records = (entry?.[type] ?? []) as RecordData[T][]
    const status = records.length > 0 ? 'found' : entry === undefined ? 'no_name' : 'no_data'
    return { status, records, secure: false, canonicalName: name }
  },
})
