/** One installation of the responder can answer a local part at every domain that its server hosts. */

const systems: readonly string[] = ['postfix', 'exim']

/** The local part that such an installation would answer, or why there cannot be one. */
export function everyDomainOf(system: string, address: string): { localPart: string } | { error: string } {
  if (!systems.includes(system)) return { error: 'works only with Postfix and Exim' }
  const localPart = address.slice(0, address.lastIndexOf('@')).toLowerCase()
  if (/^[a-z0-9_][a-z0-9._-]*$/.test(localPart)) return { localPart }
  return {
    error: 'needs a test address with only letters, digits, dots, hyphens and underscores before the @',
  }
}
