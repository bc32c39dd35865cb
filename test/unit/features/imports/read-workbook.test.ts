/** Workbooks as people save them. The XML is written here, so that the reader is not tested against itself. */
import { zipSync } from 'fflate'
import { expect, test } from 'vitest'
import { readWorkbook, unpackedBytesMax } from '../../../../coordinator/features/imports/api/read-workbook.ts'
import { type Choice, findLayout } from '../../../../coordinator/features/imports/core/layout.ts'
import { notCalculated } from '../../../../coordinator/features/imports/core/sheet.ts'
import { readTable } from '../../../../coordinator/features/imports/core/table.ts'

const zip = (files: Record<string, string>, encode = (xml: string): Buffer => Buffer.from(xml)) =>
  Buffer.from(zipSync(Object.fromEntries(Object.entries(files).map(([path, xml]) => [path, encode(xml)]))))
const office = 'http://schemas.openxmlformats.org/officeDocument/2006/relationships'
const link = (type: string, target: string) =>
  `<Relationship Id="${target}" Type="${office}/${type}" Target="${target}"/>`
const links = (...all: string[]) => `<Relationships>${all.join('')}</Relationships>`
const cell = (text: string) => (text.startsWith('<') ? text : `<c t="inlineStr"><is><t>${text}</t></is></c>`)
const row = (...cells: string[]) => `<row>${cells.map(cell).join('')}</row>`
const sheet = (rows: string, after = '') =>
  `<worksheet xmlns:r="${office}"><sheetData>${rows}</sheetData>${after}</worksheet>`

const workbook = (sheets: Record<string, string>) => zip(filesOf(sheets))

function filesOf(sheets: Record<string, string>, sharedString = '<t>Shared</t>'): Record<string, string> {
  const names = Object.keys(sheets)
  const listed = names.map((name, index) => {
    const state = name === 'Hidden' ? 'hidden' : 'visible'
    return `<sheet name="${name}" sheetId="${index + 1}" state="${state}" r:id="${name}.xml"/>`
  })
  return {
    '[Content_Types].xml': '<Types/>',
    '_rels/.rels': links(link('officeDocument', 'xl/workbook.xml')),
    'xl/workbook.xml': `<workbook xmlns:r="${office}"><sheets>${listed.join('')}</sheets></workbook>`,
    'xl/_rels/workbook.xml.rels': links(
      link('styles', 'styles.xml'),
      link('sharedStrings', 'strings.xml'),
      ...names.map((name) => link(name === 'Chart' ? 'chartsheet' : 'worksheet', `${name}.xml`)),
    ),
    'xl/_rels/List.xml.rels': links(link('hyperlink', 'https://link.example')),
    'xl/strings.xml': `<sst><si>${sharedString}</si></sst>`,
    'xl/styles.xml': `<styleSheet><numFmts><numFmt numFmtId="164" formatCode="\\+0"/></numFmts>
      <cellXfs><xf numFmtId="0"/><xf numFmtId="164"/></cellXfs></styleSheet>`,
    ...Object.fromEntries(names.map((name) => [`xl/${name}.xml`, sheets[name]])),
  }
}

const header = row('Customer', 'Domain', 'Phone')
const list = (rows: string, after = '') => workbook({ List: sheet(header + rows, after) })
const rowsOf = async (file: Buffer, choice: Choice = {}) =>
  readTable(findLayout(await readWorkbook(file), choice)).rows
const acme = row('Acme', 'a.example')
const linked = '<hyperlinks><hyperlink ref="B2" r:id="https://link.example"/></hyperlinks>'

test.each([
  ['rich text', list(row('<c t="inlineStr"><is><r><t>Ac</t></r><r><t>me</t></r></is></c>')), 'Acme'],
  ['a formula', list(row('<c t="str"><f>PROPER(D2)</f><v>Acme</v></c>')), 'Acme'],
  ['a failed formula', list(row('<c t="e"><f>NA()</f><v>#N/A</v></c>')), 'A2 gives #N/A'],
  ['a formula without a result', list(row('A', '<c><f>D2</f><v/></c>')), 'B2 has no saved result'],
  ['a look-up of an empty cell', list(row('A', '<c><f>D2</f><v>0</v></c>', '+49')), 'A +49'],
  ['a number', list(row('A', '', '<c><v>4.915112345678E+12</v></c>')), 'A 4915112345678'],
  ['a number shown with a plus', list(row('A', '', '<c s="1"><v>4915112345678</v></c>')), '+4915112345678'],
  ['a link with a label', list(row('A', 'Website'), linked), 'https://link.example'],
  ['a link whose text was edited', list(acme, linked), 'Acme a.example'],
  [
    'merged cells',
    list(acme + row('', 'b.example'), '<mergeCells><mergeCell ref="A2:A3"/></mergeCells>'),
    'Acme b.example',
  ],
  ['a note beside the table', list(row('Acme', 'a.example', '', 'ask Bo')), 'Acme a.example'],
  ['formatted empty cells', list(`${acme}<row r="1500"><c r="IV1500" s="1"/></row>`), 'Acme a.example'],
])('%s', async (_, file, expected) => {
  const last = (await rowsOf(file)).at(-1)
  expect(last?.error ?? Object.values(last?.cells ?? {}).join(' ')).toContain(expected)
})

/** Some programs give every element a namespace prefix. */
const prefixed = (xml: string) =>
  Buffer.from(/^<(worksheet|sst)/.test(xml) ? xml.replace(/<(\/?)(?=\w)/g, '<$1x:') : xml)

async function expectFirstRow(files: Record<string, string>, expected: string[]): Promise<void> {
  for (const file of [zip(files), zip(files, prefixed)])
    expect((await readWorkbook(file))[0]?.rows[0]).toEqual(expected)
}

test.each([
  '<c t="s"/>',
  "<c t='s' s='1'></c>",
  '<c t="s"><v/></c>',
  '<c t="s">\n  <v></v>\n</c>',
  '<c t="s"><v> </v></c>',
  '<c t="b"/>',
  '<c t="e"><v/></c>',
  '<c t="n"><v> </v></c>',
  '<c><v> </v></c>',
  '<c t="inlineStr"/>',
])('the cell %j is empty', (empty) =>
  expectFirstRow(filesOf({ List: sheet(row('A', empty, '<c t="s"><v>0</v></c>')) }), ['A', '', 'Shared']),
)

test.each(['s', 'b', 'e'])('a formula of type %s without a result is not given one', (type) =>
  expectFirstRow(filesOf({ List: sheet(row(`<c t="${type}"><f>D2</f><v/></c>`)) }), [notCalculated]),
)

test.each([
  '<t>Acme </t><r><rPr><b/></rPr><t>Ltd</t></r>',
  '\n  <t xml:space="preserve">Acme </t>\n  <r><t>L</t></r>\n  <r><t>td</t></r>',
  '<t><![CDATA[Acme ]]></t><r><t>Ltd</t></r>',
  '<t/><r><t>Acme Ltd</t></r>',
  '<t>Acme Ltd</t><rPh sb="0" eb="4"><t>akume</t></rPh>',
  '<r><t>Acme_x000D_</t></r><r><t>Ltd</t></r><rPh sb="0" eb="4"><t>akume</t></rPh>',
])('the text %j is read whole, in a cell and as a shared string', (text) => {
  const cells = row(`<c t="inlineStr"><is>${text}</is></c>`, '<c t="s"><v>0</v></c>')
  return expectFirstRow(filesOf({ List: sheet(cells) }, text), ['Acme Ltd', 'Acme Ltd'])
})

test('a workbook may be in UTF-16', async () => {
  const files = filesOf({ List: sheet(header + row('Müller', 'a.example')) })
  const littleEndian = (xml: string) => Buffer.from(`\ufeff${xml}`, 'utf16le')
  for (const encode of [littleEndian, (xml: string) => littleEndian(xml).swap16()])
    expect(await rowsOf(zip(files, encode))).toMatchObject([{ cells: { customer: 'Müller' } }])
})

test('the table is found behind a hidden sheet, a chart, a cover and a title, or is chosen', async () => {
  const file = workbook({
    Hidden: sheet(header + row('Old', 'old.example')),
    Chart: '<chartsheet/>',
    Cover: sheet(row('Our customers')),
    List: sheet(row('Title') + row() + header + acme.replace('<row>', '<row r="4" hidden="1">')),
    More: sheet(header + row('Bolt', 'b.example')),
  })
  expect(await rowsOf(file)).toMatchObject([{ number: 4, cells: { customer: 'Acme' }, isHidden: true }])
  expect(await rowsOf(file, { sheet: 'more' })).toMatchObject([{ cells: { customer: 'Bolt' } }])
})

const compound = (stream: string) =>
  Buffer.concat([Buffer.from('d0cf11e0a1b11ae1', 'hex'), Buffer.from(stream, 'utf16le')])

test.each([
  ['(.xls)', compound('Workbook')],
  ['encrypted', compound('EncryptedPackage')],
  ['(.ods)', zip({ 'content.xml': '' })],
  ['(.xlsb)', zip({ 'xl/workbook.bin': '' })],
  ['ZIP archive', zip({ 'customers.csv': '' })],
  ['cannot be read', list(acme).subarray(0, 300)],
  ['no visible sheet', workbook({ Hidden: sheet(header + acme) })],
  ['more than 1000 rows', list(acme.repeat(1001))],
  ['more than 200 columns', list(row(...Array(201).fill('x')))],
])('a refusal says: %s', (words, file) => expect(rowsOf(file)).rejects.toThrow(words))

test('the limit applies after unpacking, whatever size the archive declares', async () => {
  const file = list(' '.repeat(unpackedBytesMax) + acme)
  await expect(rowsOf(file)).rejects.toThrow('unpacks to more than 16 MiB')
  file.writeUInt32LE(5, file.lastIndexOf('PK\x01\x02') + 24)
  await expect(rowsOf(file)).rejects.toThrow(/cannot be read|no visible sheet/)
})
