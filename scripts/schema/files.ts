import type { Catalog } from './catalog.ts'
import { printSql } from './print-sql.ts'
import { printTypes } from './print-types.ts'

/** What is generated from the schema, by path in the repository. */
export const generatedFiles: { path: string; print: (catalog: Catalog) => string }[] = [
  { path: 'coordinator/store/schema.sql', print: printSql },
  { path: 'coordinator/store/tables.ts', print: printTypes },
]
