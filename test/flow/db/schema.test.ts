/** The files and the diagram that describe the schema agree with a migrated database. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Catalog, readCatalog } from '../../../scripts/schema/catalog.ts'
import { generatedFiles } from '../../../scripts/schema/files.ts'
import { driverTypes, printTypes } from '../../../scripts/schema/print-types.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'

let db: TestDatabase
let catalog: Catalog
beforeAll(async () => {
  db = await freshDatabase()
  catalog = await readCatalog(db.admin)
})
afterAll(() => db.drop())

const read = (path: string) => readFileSync(join(import.meta.dirname, '../../..', path), 'utf8')

test.for(generatedFiles)('$path is current', ({ path, print }) => {
  expect(read(path), `${path} is out of date: run "npm run schema"`).toBe(print(catalog))
})

const samples: Record<string, string> = {
  date: '2026-11-23',
  bytea: 'x',
  'timestamp with time zone': '2020-01-01Z',
  tstzmultirange: '{}',
  uuid: '00000000-0000-0000-0000-000000000000',
}
const typeOf = (value: unknown) => (value instanceof Uint8Array ? 'Uint8Array' : typeof value)

test.for(Object.entries(driverTypes).filter(([, type]) => type !== 'unknown'))(
  'the driver returns %s as %s, in arrays too',
  async ([column, type]) => {
    const value = `'${samples[column] ?? 1}'::${column}`
    const [row] = await db.database.system.unsafe(`select ${value} as one, array[${value}] as many`)
    expect([row?.one, ...(row?.many ?? [])].map(typeOf)).toEqual([type, type])
  },
)

/** The catalog after `statements`, which `undo` takes back. */
async function catalogWith(statements: string, undo: string): Promise<Catalog> {
  await db.admin.unsafe(statements)
  return await readCatalog(db.admin).finally(() => db.admin.unsafe(undo))
}

test.for([
  ["text not null check (c in ('A', 'b, c'))", "'A' | 'b, c'"],
  ["text check (c in ('a'))", "'a' | null"],
  ["text not null check (c in ('a', 'b') or c like 'x%')", 'string'],
  ["text not null check (c not in ('a', 'b'))", 'string'],
  ['uuid[]', 'string[] | null'],
  ['jsonb', 'unknown'],
])('a column "%s" has the type %s', async ([column, type]) => {
  const changed = await catalogWith(`create table sample (c ${column})`, 'drop table sample')
  expect(printTypes(changed)).toContain(`  sample: {\n    c: ${type}\n  }`)
})

test('what the script cannot describe is an error, not a gap', async () => {
  await expect(catalogWith("create type mood as enum ('ok')", 'drop type mood')).rejects.toThrow(
    'Extend scripts/schema to describe: type public.mood',
  )
  const changed = await catalogWith('create table sample (c inet)', 'drop table sample')
  expect(() => printTypes(changed)).toThrow('Add inet, the type of sample.c')
})

test('the diagram shows tables and columns that exist, with a solid line for a foreign key', () => {
  const diagram = /erDiagram\n([^`]*)\n```/.exec(read('docs/internals/database.md'))?.[1] ?? ''
  const find = (table: string | undefined) => catalog.relations.find(({ name }) => name === table)
  for (const line of diagram.split('\n')) {
    const [parent, link, child, , column = ''] = line.trim().split(' ')
    const hasKey = find(child)?.constraints.some(
      ({ columns, definition }) => columns.includes(column) && definition.includes(`REFERENCES ${parent}(`),
    )
    expect(find(parent), line).toBeDefined()
    expect(
      find(child)?.columns.map(({ name }) => name),
      line,
    ).toContain(column)
    expect(hasKey, line).toBe(link?.includes('--'))
  }
})
