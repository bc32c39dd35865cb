/** Which addresses a responder answers for. Each message starts a process, so long lists must stay cheap. */
import { recipientHash } from '../common/mail/token.ts'

export type TestAddresses = {
  /** In lower case. */
  addresses: readonly string[]
  /** In lower case. Each stands for that local part at every domain whose mail is delivered here. */
  localParts: readonly string[]
}

export const addressesMax = 50_000

/**
 * Without a list, any address counts: aliases rewrite the envelope, and anyone who can read a token could
 * forge the reply anyway. With one, a message intercepted on its way to another customer gets no reply here.
 */
export function isTestAddress(written: string, { addresses, localParts }: TestAddresses): boolean {
  if (addresses.length === 0 && localParts.length === 0) return true
  const address = written.toLowerCase()
  return localParts.includes(address.slice(0, address.lastIndexOf('@'))) || addresses.includes(address)
}

/**
 * The test address that a token was minted for, from its hash. `named` are the recipients that the message
 * shows. The whole list is hashed only if it is none of them, as when a gateway has rewritten all.
 */
export function findTestAddress(
  hash: string,
  named: readonly string[],
  settings: TestAddresses,
): string | undefined {
  const isTested = (address: string) => recipientHash(address) === hash
  const found = named.find(isTested) ?? settings.addresses.find(isTested)
  return found !== undefined && isTestAddress(found, settings) ? found : undefined
}

const shownMax = 5

/** For people: `scout@ at every domain, a@acme.example`. */
export function describeTestAddresses({ addresses, localParts }: TestAddresses): string {
  const all = [...localParts.map((name) => `${name}@ at every domain`), ...addresses]
  return all.length === 0 ? 'any address that the message was signed for' : shortList(all)
}

export const shortList = (items: readonly string[]): string =>
  items.slice(0, shownMax).join(', ') +
  (items.length > shownMax ? ` and ${items.length - shownMax} more` : '')
