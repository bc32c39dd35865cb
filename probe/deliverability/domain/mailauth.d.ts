/** Parts of mailauth that it ships no types for. Its version is pinned, and our tests cover each of them. */

declare module 'mailauth/lib/spf/syntax.js' {
  /** The first syntax error, or false. */
  export function validateTerms(terms: readonly string[]): string | false
}

declare module 'mailauth/lib/tools.js' {
  /** Rejects with a `code` if the record holds no usable key. */
  export function getPublicKey(
    type: 'DKIM',
    name: string,
    minBitLength: number,
    resolver: () => Promise<string[][]>,
    options: { strict: boolean; hashAlgo: string },
  ): Promise<{ keyType: 'rsa' | 'ed25519'; modulusLength: number | undefined }>
}

declare module 'mailauth/lib/dmarc/get-dmarc-record.js' {
  /** `rr`: the whole record. */
  export type DmarcTags = { rr: string; p?: string; sp?: string; np?: string; t?: string }
  /** Null if a tag is repeated. */
  export function parseDmarcRecord(text: string, options: { strict: boolean }): DmarcTags | null
  /** Null if receivers ignore the record. */
  export function getPolicyTags(record: DmarcTags): { p: string; sp?: string } | null
  /** The tree walk. Rejects as `lookUp` does, unless the domain has a record of its own. */
  export function discoverPolicy(
    domain: string,
    lookUp: (name: string) => Promise<DmarcTags | false>,
  ): Promise<{ record: DmarcTags | false; recordDomain: string | null }>
}
