/** The addresses of RDAP servers, from the settings or from another server's answer. */

export const ianaBootstrapUrl = 'https://data.iana.org/rdap/dns.json'
const urlLengthMax = 1000

/** Null unless it may be requested. A link `from` an HTTPS address must not give up the encryption. */
export function usableUrl(text: string, from?: string): string | null {
  const url = text === '' ? null : URL.parse(text, from)
  if (url === null || url.username || url.password || url.href.length > urlLengthMax) return null
  const protocols = from?.startsWith('https:') ? ['https:'] : ['https:', 'http:']
  return protocols.includes(url.protocol) ? url.href : null
}
