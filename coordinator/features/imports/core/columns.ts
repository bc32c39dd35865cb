/** The fields that a column of a spreadsheet can fill. */
export const columnLabels = {
  customer: 'Customer',
  domain: 'Domain',
  address: 'Test address',
  service_level: 'Service level',
  host: 'Host',
  port: 'Port',
  types: 'Monitor types',
  country: 'Country',
  time_zone: 'Time zone',
  contact: 'Contact',
  contact_email: 'Contact email',
  contact_phone: 'Contact phone',
}
export type Column = keyof typeof columnLabels
export type Cells = Partial<Record<Column, string>>

export const columnNames = Object.keys(columnLabels) as Column[]

/** As spreadsheets name them: 0 is A, and 26 is AA. */
export const columnLetter = (index: number): string =>
  (index < 26 ? '' : columnLetter(Math.floor(index / 26) - 1)) + String.fromCharCode(65 + (index % 26))
