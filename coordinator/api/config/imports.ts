import type { Static } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import { MailscoutError } from '../../../common/errors.ts'
import { Import, ImportQuery, NewImport } from '../../contract/config/imports.ts'
import { query } from '../../contract/schemas.ts'
import { importBytesMax, importState } from '../../core/imports/rows.ts'
import { fieldError } from '../../manage/errors.ts'
import { createImport, readImport, removeImport, startImport } from '../../manage/imports/imports.ts'
import { change } from '../change.ts'
import type { ApiServer, RouteContext } from '../context.ts'
import { resourceRoutes } from '../resource.ts'
import { fileRoute } from './file-route.ts'
import { readRows } from './read-rows.ts'
import { decodeTable, readTable } from './read-table.ts'

const tooLarge = `The table must be at most ${importBytesMax / 2 ** 20} MiB: split it into several imports`

export function registerImports(app: ApiServer, context: RouteContext): void {
  // Use a separate scope, because no other route accepts CSV.
  app.register(async (scope) => registerUpload(scope.withTypeProvider(), context))
  const routes = resourceRoutes(app, context, {
    ...{ path: 'imports', name: 'import', Shown: Import, ofOperator: true },
    view: () => showImport,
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
  app.addContentTypeParser<Buffer>('text/csv', { parseAs: 'buffer' }, (_, bytes, done) =>
    done(null, { csv_base64: bytes.toString('base64') }),
  )
  app.post(
    '/imports',
    {
      // JSON escapes and base64 make the body larger than the table.
      ...fileRoute('operator', 2 * importBytesMax, tooLarge),
      schema: {
        tags: ['imports'],
        summary: 'Upload a spreadsheet of customers and domains',
        description:
          'Prepares a preview, and creates nothing until the import is started. The body may also be the ' +
          'file itself, as `text/csv`.',
        querystring: ImportQuery,
        body: NewImport,
        response: { 202: Import },
      },
    },
    (request, reply) => {
      const { rows, ignored_columns } = readTable(textOf(request.body))
      const { service_level = 'standard', preset = 'classic' } = request.query
      const upload = { service_level, preset, ignored_columns, rows: readRows(rows) }
      return change(context, { request, reply: reply.code(202) }, async (tx) =>
        showImport(await createImport(tx, request.identity, upload)),
      )
    },
  )
}

function textOf({ csv, csv_base64 }: Static<typeof NewImport>): string {
  if ((csv === undefined) === (csv_base64 === undefined))
    throw fieldError('csv', 'or csv_base64 is required, and only one of them')
  const bytes = csv === undefined ? Buffer.from(csv_base64 ?? '', 'base64') : Buffer.from(csv)
  if (bytes.length > importBytesMax) throw new MailscoutError('BODY_TOO_LARGE', tooLarge)
  return csv ?? decodeTable(bytes)
}

function showImport({ rows, ...record }: Awaited<ReturnType<typeof readImport>>): Import {
  const { id, service_level, preset, ignored_columns, is_started, created_at } = record
  return {
    ...{ id, state: importState(is_started, rows), service_level, preset, ignored_columns },
    rows: rows.map(({ outcome, ...row }) => ({ ...row, ...outcome })),
    created_at: isoTime(created_at),
  }
}
