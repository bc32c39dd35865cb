import { MailscoutError } from '../../../../common/errors.ts'
import { printable } from '../../../../common/printable.ts'
import { change } from '../../../api/change.ts'
import { type ApiServer, type RouteContext, whoseList } from '../../../api/context.ts'
import { fileRoute } from '../../../api/file-route.ts'
import { requireCustomer } from '../../../manage/access/known-customer.ts'
import { audit } from '../../../manage/actor.ts'
import { Upload, UploadedFile, UploadQuery } from '../contract/reports.ts'
import { aggregateLimits, inMebibytes } from '../core/limits.ts'
import { showHead } from '../core/report.ts'
import type { Taken } from '../flow/take.ts'

const { packedBytes } = aggregateLimits
const tooLarge = `The file is larger than ${inMebibytes(packedBytes)}: compress it, or upload it in parts`

export function registerReportUpload(app: ApiServer, context: RouteContext): void {
  // Use a separate scope, because here even JSON is a file.
  app.register(async (scope) => {
    scope.removeAllContentTypeParsers()
    scope.addContentTypeParser<Buffer>('*', { parseAs: 'buffer' }, ({ headers }, bytes, done) =>
      /^multipart\/form-data/i.test(headers['content-type'] ?? '')
        ? done(
            new MailscoutError('MEDIA_TYPE_UNSUPPORTED', 'Send the file itself, as with --data-binary @FILE'),
          )
        : done(null, bytes.toString('base64')),
    )
    registerRoute(scope.withTypeProvider(), context)
  })
}

function registerRoute(app: ApiServer, context: RouteContext): void {
  const schema = {
    tags: ['report-domains'],
    operationId: 'uploadAggregateReports',
    summary: 'Upload DMARC and TLS reports',
    description:
      'The body is the file itself, with any content type. A report counts once, however often it is sent. ' +
      'The request fails only if nothing in the file can be used.',
    querystring: UploadQuery,
    consumes: ['application/octet-stream'],
    body: UploadedFile,
    response: { 200: Upload },
  }
  app.post(
    '/aggregate-reports',
    { ...fileRoute('write', packedBytes, tooLarge), schema },
    async (request, reply) => {
      // Loaded here, so that the coordinator's own process never holds the parsers.
      const { readFiles, storeReports } = await import('../flow/take.ts')
      const name = printable(request.query.name ?? '')
      const owner = whoseList(request, request.query.customer_id)
      const file = {
        name,
        bytes: Buffer.from(request.body, 'base64'),
        received_ms: await context.database.nowMs(),
      }
      const items = await readFiles(context, [file])
      return change(context, { request, reply, whose: null }, async (tx) => {
        if (owner !== null) await requireCustomer(tx.sql, owner)
        const taken = await storeReports(tx, items, owner)
        const upload = showUpload(name, taken)
        refuseIfUnusable(upload)
        const { files: _, ...counts } = upload
        const object = { id: 'upload', customer_id: owner }
        await audit(tx, request.identity, 'aggregate_reports.upload', object, { name, ...counts })
        return upload
      })
    },
  )
}

function showUpload(fileName: string, taken: readonly Taken<unknown>[]): Upload {
  const count = (status: string) => taken.filter((one) => one.status === status).length
  return {
    stored: count('stored'),
    duplicates: count('duplicate'),
    refused: count('refused'),
    files: taken.map(({ name, status, report, refusal, signer, owner }) => ({
      name: [fileName, name].filter((step) => step !== '').join('/'),
      status,
      ...refusal,
      ...(owner && { report_domain_id: owner.id }),
      ...(report && { ...showHead(report), signer }),
    })),
  }
}

function refuseIfUnusable({ files, refused }: Upload): void {
  const [first] = files
  if (first === undefined || refused < files.length) return
  const others = refused > 1 ? `. None of its ${refused} files can be used` : ''
  throw new MailscoutError(
    first.code === 'too_large' ? 'BODY_TOO_LARGE' : 'REQUEST_INVALID',
    `${first.name || 'The file'} ${first.reason}${others}`,
  )
}
