/** The URLs of status pages. They end in a slash, so that the page's links can be relative. */

export const statusPath = '/status'

export type Addressed = { slug: string | null; token: string; host: string | null }

/** The path segment below `statusPath`. */
export const keyOf = ({ slug, token }: Addressed): string => slug ?? token

/** On its own host, a page without a slug still needs its token. */
export const pathOnHost = ({ slug, token }: Addressed): string => (slug === null ? `/${token}/` : '/')

export function urlOf(page: Addressed, publicUrl: string): string {
  if (page.host === null) return `${publicUrl.replace(/\/$/, '')}${statusPath}/${keyOf(page)}/`
  const { protocol, port } = new URL(publicUrl)
  return `${protocol}//${page.host}${port && `:${port}`}${pathOnHost(page)}`
}

/** The name in a Host header, as hosts are stored. */
export const hostNameOf = (header: string): string => header.toLowerCase().replace(/\.?(:\d*)?$/, '')

/** Host names of the installation itself. A status page on one of them would lock everybody out. */
export const isReservedHost = (host: string, publicUrl: string): boolean =>
  host === hostNameOf(new URL(publicUrl).hostname) || /(^|\.)(localhost|\d+|0x[\da-f]*)$/.test(host)

/** The files beside the page. */
export const fileNames = { feed: 'feed.atom', json: 'status.json', badge: 'badge.svg', logo: 'logo' } as const
