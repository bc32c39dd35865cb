import { expect, test } from 'vitest'
import { readYaml } from '../../../../bin/config/read-yaml.ts'
import { shortField } from '../../../../bin/config/text.ts'

const read = (text: string) => readYaml(text, { SECRET: ' two  blanks ', EMPTY: '' })

test('values stay as they are written', () => {
  const text = 'a: [no, NO, 0491570156, +61491570156, 1e3, 02:30, 2026-11-23, 0x1F, "null", null, ~]'
  expect(read(text).config).toEqual({
    a: ['no', 'NO', '0491570156', '+61491570156', '1e3', '02:30', '2026-11-23', '0x1F', 'null', null, null],
  })
  expect(read(`%YAML 1.1\n---\n${text}`).config).toEqual(read(text).config)
})

test('only the tag !env reads a variable', () => {
  const name = ['$', '{SECRET}'].join('')
  expect(read(`password: !env SECRET\nname: ${name}\nuser: "!env SECRET"`)).toMatchObject({
    config: { password: ' two  blanks ', name, user: '!env SECRET' },
    errors: [],
  })
  expect(read(`password: ${name}`).errors).toEqual([
    { line: 1, message: 'to read a variable, write password: !env SECRET' },
  ])
})

test.each(['\n', '\r\n', '\r'])('anchors are merged, and every value has its line: %j', (end) => {
  const lines = ['x-usual: &usual', '  a: 1', '  b: 2', 'list:', '  - b: 3', '    <<: *usual', '  - *usual']
  const { config, lineOf } = read(lines.join(end))
  expect(config).toEqual({
    list: [
      { a: '1', b: '3' },
      { a: '1', b: '2' },
    ],
  })
  expect(['list.0.a', 'list.0.b', 'list.1.missing', 'other'].map(lineOf)).toEqual([2, 5, 7, 0])
})

test('no-break spaces and fences within values and comments are kept', () => {
  const text =
    '#\u00a0note:\u00a0x\na: Acme\u00a0Ltd\nb: "x:\u00a0y"\nc: |\n  ```\n  \u00a0z\nd: MX\u00a0:\u00a0Paris'
  expect(read(text).config).toEqual({
    a: 'Acme\u00a0Ltd',
    b: 'x:\u00a0y',
    c: '```\n\u00a0z\n',
    d: 'MX\u00a0:\u00a0Paris',
  })
})

const bomb = Array.from({ length: 30 }, (_, n) => `a${n + 1}: &a${n + 1} [*a${n}, *a${n}, *a${n}]`)

test.each([
  ['a:\n\tb: 1', 2, 'not with tabs'],
  ['a:\n\u00a0\u00a0b: 1\n\u00a0\u00a0c: 1', 2, 'no-break space'],
  ['a: 1\npassword:\u00a0hunter2', 2, 'no-break space'],
  ['a:\n  -\u202fb: 1', 2, 'no-break space'],
  ['a: { b: 1, password:\u00a0hunter2 }', 1, 'no-break space'],
  ['a: { b: 1, password:hunter2 }', 1, 'a space after the colon'],
  ['a: 1\n\u200bb: 1', 2, 'invisible character'],
  ['```yaml\na:\n  b: 1\n```', 1, 'Markdown'],
  ['Here it is:\n\n~~~\na: 1\n~~~', 3, 'Markdown'],
  ['a: 1\n```', 2, 'Markdown'],
  ['password: @hunter2', 1, 'put quotes around'],
  ['a: 1\na: 2', 2, 'given twice'],
  ['a: 1\n---\nb: 2', 2, 'second document'],
  ['a: 1\npassword: !hunter2', 2, 'the only known tag'],
  ['a: 1\npassword: *hunter2', 2, 'no anchor'],
  ['a: &a [*a]', 1, 'no anchor'],
  ['a: 1\nb: !env EMPTY', 2, 'EMPTY is not set'],
  ['a: 1\nb: !env toString', 2, 'toString is not set'],
  ['# nothing\n', 0, 'empty'],
  [`a: ${'['.repeat(50)}${']'.repeat(50)}`, 1, 'too deeply'],
  [['a0: &a0 xxxxxxxx', ...bomb].join('\n'), 14, 'over 10 MiB'],
])('a mistake is reported with its line: %#', (text, line, words) => {
  const { errors } = read(text)
  expect(errors).toEqual([{ line, message: expect.stringContaining(words) }])
  expect(JSON.stringify(errors)).not.toContain('hunter2')
})

test.each([
  ['customers.0.monitors.3.target.host', 'target.host'],
  ['customers.0.monitors.3', 'monitors'],
  ['customers.0.country', 'country'],
  ['team.contacts.1.name', 'name'],
  ['customers', 'customers'],
])('the field %s is shown as %s', (path, shown) => expect(shortField(path)).toBe(shown))
