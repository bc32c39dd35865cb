/**
 * Whether two names look like those of one organization. A guess without the public suffix list, so it only
 * decides whether evidence is used, never what it says.
 */
export const isSameOrganization = (a: string | null, b: string | null): boolean =>
  a !== null && b !== null && organizationOf(a) === organizationOf(b)

function organizationOf(name: string): string {
  const labels = /\.(?:ac|co|com|edu|gov|ne|net|or|org)\.[a-z]{2}$/i.test(name) ? 3 : 2
  return name.toLowerCase().split('.').slice(-labels).join('.')
}
