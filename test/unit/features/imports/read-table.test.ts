/** Tables as spreadsheets save them and people type them. */
import { expect, test } from 'vitest'
import { decodeTable, readCsv } from '../../../../coordinator/features/imports/api/read-csv.ts'
import { readRows } from '../../../../coordinator/features/imports/api/read-rows.ts'
import { freeDiscoverySlots } from '../../../../coordinator/features/imports/core/discovered.ts'
import { type Choice, findLayout } from '../../../../coordinator/features/imports/core/layout.ts'
import { namedAfter } from '../../../../coordinator/features/imports/core/monitor-names.ts'
import { readTable } from '../../../../coordinator/features/imports/core/table.ts'

const layoutOf = (file: string, choice: Choice = {}) => findLayout([readCsv(file)], choice)
const rowsOf = (file: string, choice?: Choice) => readRows(readTable(layoutOf(file, choice)))
const requestsOf = (file: string) => rowsOf(file).map((row) => row.request ?? row.outcome.error)

const plain = 'customer,domain\n"Müller, Söhne – GmbH",bücher.example\nAcme,acme.example\n'
const tabs = 'customer\tdomain\r\nMüller, Söhne – GmbH\tbücher.example\r\nAcme\tacme.example'

test.each([
  ['plain', plain],
  ['semicolons', 'customer;domain\nMüller, Söhne – GmbH;bücher.example\nAcme;acme.example'],
  ['pasted cells', tabs],
  ['a BOM', `\ufeff${plain}`],
  ['old Mac line ends', plain.replaceAll('\n', '\r')],
  ['a title', `sep=,\n"Our customers; 19" racks,\n,\n${plain}`],
  ['empty rows', plain.replaceAll('\n', '\n\n , \n')],
  ['other headings', plain.replace('customer,domain', '" CUSTOMER  Name ", Domain(s)')],
  ['a heading on two lines', plain.replace('customer', '"Customer\nname"')],
  ['URLs', plain.replace('bü', 'https://www.Bü').replace('acme.example', 'http://acme.example/about?x=1')],
  ['addresses', plain.replace('domain', 'E-Mail address').replace('bü', 'a@bü').replace('acme', 'b@acme')],
  ['decomposed letters', plain.normalize('NFD')],
])('%s', (_, file) => {
  expect(requestsOf(file)).toEqual([
    {
      customer: { name: 'Müller, Söhne – GmbH' },
      monitors: [],
      domain: 'xn--bcher-kva.example',
      discover: { domain: 'xn--bcher-kva.example', types: [] },
    },
    {
      customer: { name: 'Acme' },
      monitors: [],
      domain: 'acme.example',
      discover: { domain: 'acme.example', types: [] },
    },
  ])
})

const utf16 = (text: string) => Buffer.from(text, 'utf16le')
const inWindows1252: Record<string, string> = { '€': '\x80', '’': '\x92', '–': '\x96', œ: '\x9c' }
const windows = (text: string) =>
  Buffer.from(
    text.replace(/[€’–œ]/g, (one) => inWindows1252[one] ?? ''),
    'latin1',
  )

test.each<[string, (text: string) => Buffer]>([
  ['UTF-8', (text) => Buffer.from(text)],
  ['UTF-8 with a mark', (text) => Buffer.from(`\ufeff${text}`)],
  ['UTF-16', (text) => utf16(`\ufeff${text}`)],
  ['UTF-16, big-endian', (text) => utf16(`\ufeff${text}`).swap16()],
  ['UTF-16 without a mark', utf16],
  ['Windows-1252', windows],
])('names in %s are not garbled, however short or late', async (_, encode) => {
  const names = ['Lefèvre', 'Cœur', 'L’Atelier – 5 €', 'Muñoz', 'Søren', 'Åse', 'Kjær', 'BMW Händler']
  for (const row of names.map((name) => `${name};a.example`))
    for (const text of [row, `customer;domain\r\n${row}\r\n`])
      expect(await decodeTable(encode(text))).toBe(text)
  const late = `${'Acme;acme.example\n'.repeat(20_000)}Søren;a.example`
  expect((await decodeTable(encode(late))).slice(-15)).toBe('Søren;a.example')
})

test.each([
  ['a DOS code page', Buffer.from('customer\nM\x81ller', 'latin1'), 'is not UTF-8 (see line 2, column 2)'],
  ['a mark that lies', Buffer.from('\xef\xbb\xbfS\xf8ren', 'latin1'), 'is not UTF-8 (see line 1, column 2)'],
  ['a picture', Buffer.from('\x89PNG\r\n\x1a\n\0\0\0\rIHDR', 'latin1'), 'not a text file'],
])('%s is refused', (_, bytes, cause) => expect(decodeTable(bytes)).rejects.toThrow(cause))

test.each([
  ['Firma;Name;Domäne;Land;Telefon;Mobil', 'customer,,domain,country,,contact_phone'],
  ['Société;Nom de domaine (principal);Courriel', 'customer,domain,contact_email'],
  ['Customer;Kunde;Domain;MX;Email;Contact email', 'customer,,domain,,,contact_email'],
  ['Customer;Email\nA;a@a.example', 'customer,address'],
  ['Customer;Zone\nA;a.example', 'customer,domain'],
  ['Customer;Domain;Email address\nA;a.example;b@b.example', 'customer,domain,contact_email'],
  ['Customer;Domain;Email address\nA;;a@a.example', 'customer,domain,address'],
])('the columns of %j are %s', (file, fields) => expect(layoutOf(file).fields.join()).toBe(fields))

test('a table without a header loses no row when it is mapped', () => {
  const rows = rowsOf('A;a.example\nB;b.example', { columns: 'customer,domain' })
  expect(rows.map(({ customer }) => customer)).toEqual(['A', 'B'])
})

test('a cell may list several addresses, and a contact person without any is only a warning', () => {
  const file = 'Kunde,Domain,Ansprechpartner,E-Mail\nA,a.example,Al,x@b.example; y@b.example\nB,b.example,Bo,'
  expect(requestsOf(file)).toMatchObject([
    { contact: { methods: [{ address: 'x@b.example' }, { address: 'y@b.example' }] } },
    { warnings: [expect.stringContaining('cannot be alerted')] },
  ])
})

test("a provider's servers in the same role are told apart", () => {
  const mx = (host: string) => ({
    monitor: { name: host, kind: 'smtp' as const, target: { host } },
    title: 'MX',
    server: host,
  })
  const named = namedAfter('xn--bcher-kva.example', [mx('a.example'), mx('b.example')])
  expect(named.map(({ name }) => name)).toEqual([
    'MX bücher.example (a.example)',
    'MX bücher.example (b.example)',
  ])
})

test('rows are numbered as in the spreadsheet', () => {
  const rows = rowsOf('Title\n\ncustomer,domain,notes\nA,a.example,"two\nlines"\n\nB,b.example')
  expect(rows.map(({ number }) => number)).toEqual([4, 6])
})

test.each([
  [',mx.a.example,,', 'SMTP mx.a.example'],
  [',mx.a.example,993,', 'IMAP mx.a.example:993'],
  [',imaps://mx.a.example,,', 'IMAP mx.a.example:993'],
  [',mx.a.example:2525,,smtp', 'SMTP mx.a.example:2525'],
  [',mx.a.example,,SMTP + POP', 'SMTP mx.a.example, POP3 mx.a.example'],
  ['a.example,mx.host.example,,', 'SMTP a.example (mx.host.example)'],
  ['s@a.example,,,Round trip', 'Round trip a.example'],
  ['a.example,,,roundtrip', 'A round trip needs the address'],
  ['a.example,,25,', 'The port needs a host'],
  [',mx.a.example,many,', 'The port must be a whole number'],
  [',mx.a.example,25,smtp imap', 'A port fits only one'],
  ['a.example,,,mailbox', 'needs a password'],
  ['a.example,,,http', '"http" is not a monitor type'],
  ['not a domain,,,', 'The domain must be a domain or a mail address'],
  [',,,', 'no domain, address or host'],
  ['a.example,,,smtp,imap', 'more cells than the header'],
])('domain, host, port and types %s give: %s', (cells, expected) => {
  const [row] = rowsOf(`customer,domain,host,port,types\nAcme,${cells}`)
  expect(row?.outcome.error ?? row?.request?.monitors.map(({ name }) => name).join(', ')).toContain(expected)
})

test("any of a customer's rows may give its settings, but they must agree", () => {
  const file = 'customer,host,country,level\nAcme,a.example\nACME,b.example,Norway,premium\nAcme,c.example,AU'
  const customer = { name: 'Acme', country: 'NO', service_level: 'premium' }
  expect(requestsOf(file)).toMatchObject([
    { customer },
    { customer },
    expect.stringContaining('differs from NO'),
  ])
})

test.each([
  ['', 'empty'],
  ['Acme,acme.example', 'No header row'],
  ['customer,domain\n,\n', 'no rows'],
  ['customer,client,domain\na,b,c', '"customer" and "client" mean the same'],
  ['customer,domain\nA,a.example\n"B,b.example\nC,c.example', 'Row 3 has a quotation mark'],
  ['<html><table>', 'HTML'],
  [`customer,domain\n${'A,a.example\n'.repeat(1001)}`, 'more than 1000 rows'],
])('a table that cannot be read is refused: %#', (file, why) => expect(() => rowsOf(file)).toThrow(why))

test('an import leaves spare capacity on each probe, and avoids those without port 25', () => {
  const probe = (id: string, running: number, port_25_blocked = false) => ({ id, running, port_25_blocked })
  expect(freeDiscoverySlots([probe('a', 5), probe('b', 3), probe('c', 0, true)])).toEqual([
    'b',
    'b',
    'a',
    'b',
  ])
  expect(freeDiscoverySlots([probe('c', 4, true)])).toEqual(['c', 'c'])
})

test.each([
  'Cy <cy@a.example>; Di <di@a.example>',
  'cy@a.example, Di <di@a.example>',
  '""Doe, Cy"" <cy@a.example> di@a.example',
])('the cell %s has two addresses', (cell) => {
  const [request] = requestsOf(`customer,domain,contact,contact email\nAcme,acme.example,Desk,"${cell}"`)
  const methods = ['cy', 'di'].map((name) => ({
    address: expect.stringMatching(`^[^@]*${name}@a.example>?$`),
  }))
  expect(request).toMatchObject({ contact: { methods } })
})
