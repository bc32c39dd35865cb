import type { Static } from 'typebox'
import { isoTime } from '../../../../common/durations.ts'
import { MailscoutError } from '../../../../common/errors.ts'
import { change } from '../../../api/change.ts'
import type { ApiServer, RouteContext } from '../../../api/context.ts'
import { fileRoute } from '../../../api/file-route.ts'
import { readGatewayNotes } from '../../../api/notifications/gateway-notes.ts'
import { resourceRoutes } from '../../../api/resource.ts'
import { query } from '../../../contract/schemas.ts'
import { coverageNotes } from '../../../core/monitors/time-to-alert/coverage-notes.ts'
import { operatorReader } from '../../../core/text/remedies.ts'
import { notesOnNewCustomers } from '../../../manage/access/operator-access.ts'
import { fieldError } from '../../../manage/errors.ts'
import { readFleetAbilities } from '../../../store/monitors/discoveries.ts'
import { nouns } from '../../configuration/core/entries.ts'
import { Import, ImportLayout, ImportQuery, LayoutQuery, NewImport } from '../contract/imports.ts'
import { withoutRepeats } from '../core/duplicates.ts'
import { columnTitle, examplesOf, findLayout, layoutProblem } from '../core/layout.ts'
import { obstaclesOf } from '../core/obstacles.ts'
import { recommendedFor } from '../core/row-monitors.ts'
import { importBytesMax, importState } from '../core/rows.ts'
import type { Sheet } from '../core/sheet.ts'
import { readTable } from '../core/table.ts'
import { createImport, readImport, removeImport, startImport } from '../manage/imports.ts'
import { decodeTable, readCsv } from './read-csv.ts'
import { readRows } from './read-rows.ts'
import { isWorkbook, readWorkbook } from './read-workbook.ts'

const tooLarge = `The table must be at most ${importBytesMax / 2 ** 20} MiB: split it into several imports`
/** The content decides how a file is read: Windows calls a CSV file application/vnd.ms-excel. */
const fileTypes = /^(?:text\/(?:csv|tab-separated-values)|application\/(?:octet-stream|vnd\.))/
const consumes = ['application/json', 'text/csv', 'application/octet-stream']

export function registerImports(app: ApiServer, context: RouteContext): void {
  // Use a separate scope, because no other route accepts a file as its body.
  app.register(async (scope) => registerUpload(scope.withTypeProvider(), context))
  const routes = resourceRoutes(app, context, {
    path: 'imports',
    name: 'import',
    Shown: Import,
    ofOperator: true,
    view: () => importView(context),
  })
  routes.show(
    { summary: 'Show an import with its preview or result', needs: 'operator', heavy: true },
    (sql, _, id) => readImport(sql, id),
  )
  const started = 'Rows without errors are imported, also those whose discovery is still running.'
  routes.change(
    { verb: 'start', summary: 'Start an import', description: started, heavy: true, body: query({}) },
    startImport,
  )
  routes.remove(
    { summary: 'Discard or stop an import', description: 'What it has created stays.' },
    removeImport,
  )
}

function registerUpload(app: ApiServer, context: RouteContext): void {
  app.addContentTypeParser<Buffer>(fileTypes, { parseAs: 'buffer' }, (_, bytes, done) =>
    done(null, { file_base64: bytes.toString('base64') }),
  )
  // JSON escapes and base64 make the body larger than the table.
  const takesTable = () => fileRoute('operator', 2 * importBytesMax, tooLarge)
  app.post(
    '/imports/columns',
    {
      ...takesTable(),
      schema: {
        tags: ['imports'],
        operationId: 'previewImportColumns',
        summary: 'Show how the columns of a spreadsheet are read',
        description: 'Takes the same body as an upload, and stores nothing.',
        querystring: LayoutQuery,
        consumes,
        body: NewImport,
        response: { 200: ImportLayout },
      },
    },
    async ({ body, query }): Promise<ImportLayout> => {
      const sheets = await sheetsOf(body)
      const layout = findLayout(sheets, query)
      return {
        sheets: namesOf(sheets),
        sheet: layout.sheet.name,
        header_row: layout.headerRow,
        columns: layout.fields.map((field, index) => ({
          heading: columnTitle(layout, index),
          examples: examplesOf(layout, index),
          field,
        })),
        problem: layoutProblem(layout),
      }
    },
  )
  app.post(
    '/imports',
    {
      ...takesTable(),
      schema: {
        tags: ['imports'],
        operationId: 'createImport',
        summary: 'Upload a spreadsheet of customers and domains',
        description:
          'Prepares a preview, and creates nothing until the import is started. The body may also be the ' +
          'file itself, as `text/csv` or `application/octet-stream`.',
        querystring: ImportQuery,
        consumes,
        body: NewImport,
        response: { 202: Import },
      },
    },
    async (request, reply) => {
      const sheets = await sheetsOf(request.body)
      const layout = findLayout(sheets, request.query)
      const table = readTable(layout)
      const { service_level = 'standard', preset = null } = request.query
      const upload = {
        service_level,
        preset,
        ignored_columns: table.ignored_columns,
        ignored_sheets: namesOf(sheets.filter((sheet) => sheet !== layout.sheet)),
        rows: readRows(table, request.query.delivery_test),
      }
      const show = await importView(context)
      return change(context, { request, reply: reply.code(202) }, async (tx) =>
        show(await createImport(tx, request.identity, upload)),
      )
    },
  )
}

const namesOf = (sheets: readonly Sheet[]): string[] => sheets.flatMap(({ name }) => name ?? [])

async function sheetsOf({ csv, file_base64 }: Static<typeof NewImport>): Promise<Sheet[]> {
  const [content, other] = [csv, file_base64].filter((one) => one !== undefined)
  if (content === undefined || other !== undefined)
    throw fieldError('csv', 'or file_base64 is required, and only one of them')
  const bytes = Buffer.from(content, csv === undefined ? 'base64' : 'utf8')
  if (bytes.length > importBytesMax) throw new MailscoutError('BODY_TOO_LARGE', tooLarge)
  return isWorkbook(bytes) ? await readWorkbook(bytes) : [readCsv(csv ?? (await decodeTable(bytes)))]
}

type Stored = Awaited<ReturnType<typeof readImport>>

async function importView(context: RouteContext): Promise<(stored: Stored) => Import> {
  const { database, settings } = context
  const [gatewayNote] = await readGatewayNotes(context, operatorReader)
  const fleet = await readFleetAbilities(database.system)
  const ofNewCustomers = await notesOnNewCustomers(database.system, null, 0)
  return (stored) => {
    const { id, service_level, preset, ignored_columns, ignored_sheets, is_started, created_at } = stored
    const rows = withoutRepeats(stored.rows)
    const addsCustomer = rows.some(({ outcome }) => outcome.details?.some(({ list }) => list === 'customers'))
    return {
      id,
      state: importState(is_started, rows),
      service_level,
      preset: preset ?? 'classic',
      ignored_columns,
      ignored_sheets,
      obstacles: obstaclesOf(
        rows.map(({ outcome }) => outcome),
        { fleet, hasForwardMailbox: settings.forwardMailbox !== null, gatewayNote },
      ),
      notes: addsCustomer ? ofNewCustomers : [],
      rows: rows.map(showRow),
      created_at: isoTime(created_at),
    }
  }
}

function showRow({ outcome, domain, ...row }: Stored['rows'][number]): Import['rows'][number] {
  const { created, existing, left_out, error, details = [], warnings = [], mail_system = null } = outcome
  return {
    ...row,
    customer_id: outcome.customer_id ?? null,
    created,
    existing,
    given_policy: outcome.given_policy ?? [],
    left_out,
    error,
    warnings,
    notes: coverageNotes(details.flatMap(({ coverage }) => coverage ?? [])),
    mail_system,
    recommended_test: domain === null ? null : recommendedFor(row),
    details: details.map(({ list, label, settings }) => {
      const type = nouns[list]
      return { type, label, settings, name: label.slice(type.length + 1) }
    }),
  }
}
