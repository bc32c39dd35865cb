/** Subaddresses such as `name+tag@example.net` (RFC 5233). */

export const addressWithTag = (address: string, tag: string): string =>
  address.replace(/(\+[^@]*)?@/, `+${tag}@`)

/** The mailbox behind an address, for comparisons. */
export const mailboxOf = (address: string): string => address.toLowerCase().replace(/\+[^@]*@/, '@')

/** In lower case. The text may be a header or a server's response. */
export const addressesIn = (text = ''): string[] =>
  text
    .slice(0, 16_000)
    .toLowerCase()
    .split(/[\s<>()[\]:;,"]+/)
    .filter((word) => /^[^@]+@[^@]+$/.test(word))
    .map((word) => word.replace(/^'|['.]+$/g, ''))

/** In lower case. */
export const tagOf = (address = ''): string | undefined => /\+([^@]+)@/.exec(address)?.[1]?.toLowerCase()
