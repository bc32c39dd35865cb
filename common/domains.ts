/** Whether `domain` is one of `domains` or a subdomain of one. */
export const isWithin = (domain: string, domains: readonly string[]): boolean =>
  domains.some((pinned) => domain === pinned.toLowerCase() || domain.endsWith(`.${pinned.toLowerCase()}`))
