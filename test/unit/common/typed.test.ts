/** How typed and pasted input is normalised. */
import { describe, expect, test } from 'vitest'
import { mailboxError, oneLine, readMailbox, readServer, unquoted } from '../../../common/typed.ts'

test.each([
  ['as it should be', 'Acme Mail', 'Acme Mail'],
  ['blanks around', '  Acme Mail ', 'Acme Mail'],
  ['a cell of a spreadsheet', 'Acme\tMail\r\n', 'Acme Mail'],
  ['several blanks', 'Acme   Mail', 'Acme Mail'],
  ['invisible marks around', '\ufeff\u202aAcme Mail\u202c\u200b', 'Acme Mail'],
  ['one blank of a wider kind is meant', '山田\u3000太郎', '山田\u3000太郎'],
  ['a letter in two parts', 'Zu\u0308rich', 'Zürich'],
  ['an emoji of several parts', '👩‍🔧 Night', '👩‍🔧 Night'],
  ['nothing but blanks', ' \t\u00a0', ''],
])('a name: %s', (_, typed, name) => {
  expect(oneLine(typed)).toBe(name)
})

test.each([
  ['"a b"', 'a b'],
  [" ' a b ' ", 'a b'],
  ['"a', '"a'],
  ['a "b"', 'a "b"'],
  ['"a" "b"', '"a" "b"'],
  ['""', ''],
])('quotes around a setting: %s', (typed, value) => {
  expect(unquoted(typed)).toBe(value)
})

test('long runs of spaces and punctuation are handled quickly', () => {
  const before = process.threadCpuUsage()
  for (const run of [' ', '\u200b', ' \u200b', '\t']) oneLine(`a${run.repeat(200_000)}b`)
  expect(process.threadCpuUsage(before).user / 1000).toBeLessThan(2000)
})

describe('a mail address', () => {
  test.each([
    'scout@acme.example',
    ' scout@acme.example\n',
    'scout@ACME.example',
    'scout@acme.example.',
    'Scout <scout@acme.example>',
    '"Scout, the" <scout@acme.example>;',
    '<scout@acme.example>',
    'scout@acme.example <scout@acme.example>',
    '"ann@acme.example" <scout@acme.example>',
    'mailto:scout@acme.example',
    'MAILTO:scout@acme.example?subject=Test',
    "'scout@acme.example'",
    'scout@acme.example,',
    'ｓｃｏｕｔ＠ａｃｍｅ.ｅｘａｍｐｌｅ',
  ])('%s', (typed) => {
    expect(readMailbox(typed)).toBe('scout@acme.example')
  })

  test.each([
    'Cy <cy@a.example>; Di <di@a.example>',
    '"Cy" <cy@a.example>, "Di" <di@a.example>',
    'cy@a.example, Di <di@a.example>',
    'cy@a.example <di@a.example>',
    'mailto:cy@a.example?cc=di@a.example',
  ])('keeps every address of %s, so that it is refused', (typed) => {
    expect(readMailbox(typed)).toMatch(/cy@a.example.*di@a.example/)
    expect(mailboxError(readMailbox(typed))).toContain('must be one mail address')
  })

  test('with an international domain is converted to ASCII', () => {
    expect(readMailbox('scout@Zürich.example')).toBe('scout@xn--zrich-kva.example')
    expect(readMailbox('scout@xn--zrich-kva.example')).toBe('scout@xn--zrich-kva.example')
  })

  test('keeps its capitals before the @, and invalid input is left unchanged', () => {
    expect(readMailbox('Scout.O@Acme.example')).toBe('Scout.O@acme.example')
    for (const text of ['scout', 'a b@x.example', 'scout@127.0.0.1']) expect(readMailbox(text)).toBe(text)
  })

  test.each([
    ['scout@[192.0.2.1]', 'scout@[192.0.2.1]'],
    ['Scout <scout@[ipv6:2001:DB8::1]>', 'scout@[IPv6:2001:db8::1]'],
    ['scout@[2001:db8::1]', 'scout@[IPv6:2001:db8::1]'],
  ])('%s is an address at an IP address', (text, address) => {
    expect(readMailbox(text)).toBe(address)
  })

  test.each([
    ['scout@192.0.2.1', 'needs its IP address in brackets: scout@[192.0.2.1]'],
    ['scout@2001:db8::1', 'needs its IP address in brackets: scout@[IPv6:2001:db8::1]'],
    ['josé@acme.example', 'has "é" before the @'],
    ['scout', 'must be one mail address, like scout@acme.example'],
    ['a@x.example, b@x.example', 'must be one mail address'],
  ])('%s is refused with its cause', (address, cause) => {
    expect(mailboxError(address)).toContain(cause)
  })
})

test.each([
  ['mx.acme.example', { host: 'mx.acme.example' }],
  [' MX.Acme.example. ', { host: 'mx.acme.example' }],
  ['mx.acme.example:2525', { host: 'mx.acme.example', port: 2525 }],
  ['smtp://mx.acme.example', { host: 'mx.acme.example' }],
  ['imaps://mail.acme.example:993', { host: 'mail.acme.example', port: 993 }],
  ['smtp://MX.acme.example.:2525/', { host: 'mx.acme.example', port: 2525 }],
  ['mx.Zürich.example:25', { host: 'mx.xn--zrich-kva.example', port: 25 }],
  ['192.0.2.1:25', { host: '192.0.2.1', port: 25 }],
  ['2001:db8::1', { host: '2001:db8::1' }],
  ['2001:DB8::1', { host: '2001:db8::1' }],
  ['[2001:db8::1]', { host: '2001:db8::1' }],
  ['[2001:db8::1]:25', { host: '2001:db8::1', port: 25 }],
  ['smtp://[2001:db8::1]:25', { host: '2001:db8::1', port: 25 }],
  ['https://mx.acme.example', { host: 'https://mx.acme.example' }],
])('a mail server: %s', (typed, server) => {
  expect(readServer(typed)).toEqual(server)
})
