/** Customers and monitors from a spreadsheet. Each row is applied as a configuration. */
import type { Feature } from '../feature.ts'
import { registerImports } from './api/imports.ts'
import { importLookUpQueue, importProposalQueue, importQueue } from './manage/queues.ts'
import { isExpiredImport } from './store/imports.ts'

export const imports: Feature = {
  heavyRoutes: [registerImports],
  queues: [importLookUpQueue, importProposalQueue, importQueue],
  expiredRows: (sql) => ({ imports: isExpiredImport(sql) }),
}
