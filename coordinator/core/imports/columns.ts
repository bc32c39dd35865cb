const headings = {
  customer: ['customer', 'customer name', 'client', 'client name', 'company', 'company name', 'organization'],
  domain: ['domain', 'domain name', 'mail domain', 'email domain', 'domain or address'],
  address: ['address', 'mail address', 'email address', 'test address'],
  service_level: ['service level', 'level'],
  host: ['host', 'host name', 'server', 'mail server'],
  port: ['port'],
  types: ['types', 'type', 'monitor types', 'monitor type', 'monitors'],
  country: ['country', 'country code'],
  time_zone: ['time zone'],
  contact: ['contact', 'contact name'],
  contact_email: ['contact email', 'contact mail', 'contact address'],
  contact_phone: ['contact phone', 'contact mobile', 'contact sms'],
}
export type Column = keyof typeof headings
export type Cells = Partial<Record<Column, string>>

/** Case, spacing, punctuation and a plural make no difference. */
const bare = (heading: string): string =>
  heading
    .normalize('NFKC')
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]/gu, '')
    .replace(/s+$/, '')

const columns = new Map(
  Object.entries(headings).flatMap(([column, names]) => names.map((name) => [bare(name), column as Column])),
)

export const columnOf = (heading: string): Column | undefined => columns.get(bare(heading))

export function isHeader(cells: readonly string[]): boolean {
  const found = cells.map(columnOf)
  return (
    found.includes('customer') && (['domain', 'address', 'host'] as const).some((one) => found.includes(one))
  )
}
