/** Which field a column's heading stands for. */
import { type Column, columnNames } from './columns.ts'

const documented: Record<Column, string> = {
  customer: 'customer, customer name, client, client name, company, company name, organization',
  domain: 'domain, domain name, mail domain, email domain, domain or address',
  address: 'address, mail address, email address, test address',
  service_level: 'service level, level',
  host: 'host, host name, server, mail server',
  port: 'port',
  types: 'types, monitor types, monitors',
  country: 'country, country code',
  time_zone: 'time zone',
  contact: 'contact, contact name',
  contact_email: 'contact email, contact mail, contact address',
  contact_phone: 'contact phone, contact mobile, contact sms',
}

/** The likeliest first, so that Mobile is chosen over Phone, and Firma over Name. */
const guessed: Partial<Record<Column, string>> = {
  customer: `organisation, organisation name, organization name, account name, business name, tenant, kunde,
    kunden, kundenname, firma, firmenname, unternehmen, mandant, nom du client, société, entreprise,
    raison sociale, cliente, empresa, azienda, ragione sociale, klant, klantnaam, bedrijf, bedrijfsnaam, kund,
    klient, account, name, nom, nombre, nome, naam`,
  domain: `primary domain, domäne, domänen, domaene, maildomäne, e-mail-domäne, domaine, nom de domaine,
    dominio, domein, domeinnaam, domän, domena, website, webseite, site web, sitio web, url`,
  host: 'serveur, serveur de messagerie, servidor, smtp server, mx',
  country: 'land, pays, país, paese',
  time_zone: 'zeitzone, fuseau horaire, zona horaria, fuso orario, tijdzone',
  contact: `contact person, primary contact, ansprechpartner, kontakt, kontaktperson, nom du contact,
    contacto, contato, contatto, referente, contactpersoon`,
  contact_email: `contact email address, kontakt e-mail, email, mail, e-mail-adresse, mailadresse, courriel,
    adresse e-mail, adresse mail, correo, correo electrónico, e-post, email address`,
  contact_phone: `mobile, mobile number, mobile phone, cell, cell phone, sms, mobil, mobilnummer, handy,
    handynummer, portable, móvil, celular, cellulare, mobiel, contact number, phone, phone number, phone no,
    telephone, telephone number, tel, telefon, telefonnummer, teléfono, telefone, telefoon`,
}

/** Case, accents, spacing, punctuation and a plural make no difference. */
const bare = (heading: string): string =>
  heading
    .normalize('NFKD')
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]/gu, '')
    .replace(/s{1,9}$/, '')

const namesIn = (list: string | undefined): string[] => list?.split(',').map(bare) ?? []
const columns = new Map(
  columnNames.flatMap((column) => namesIn(documented[column]).map((name) => [name, column])),
)
const candidates = new Map(
  columnNames.map((column) => [column, [documented[column], guessed[column]].flatMap(namesIn)]),
)

export const columnOf = (heading: string): Column | null => columns.get(bare(heading)) ?? null

/** A guess never competes with a documented heading. */
export function guessColumns(headings: readonly string[]): (Column | null)[] {
  const fields = headings.map(columnOf)
  // Further guesses could change what a table with documented headings monitors, or fail its rows.
  const isComplete = namesEnough(fields)
  const names = headings.map((heading) => bare(heading.replace(/\([^()]*\)/g, '')))
  for (const [column, known] of candidates) {
    if (fields.includes(column) || (isComplete && !column.startsWith('contact'))) continue
    const position = known.map((name) => names.indexOf(name)).find((index) => fields[index] === null)
    if (position !== undefined) fields[position] = column
  }
  return fields
}

export const namesSubject = (fields: readonly (Column | null)[]): boolean =>
  fields.some((field) => field === 'domain' || field === 'address' || field === 'host')

export const namesEnough = (fields: readonly (Column | null)[]): boolean =>
  fields.includes('customer') && namesSubject(fields)
