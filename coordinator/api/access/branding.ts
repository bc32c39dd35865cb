/** The operator's name and logo. Any key may read them, because reports and status pages show them. */
import { Branding, BrandingChange } from '../../contract/access/branding.ts'
import { changeBranding } from '../../manage/access/branding.ts'
import { readBranding } from '../../store/access/branding.ts'
import type { Sql } from '../../store/db/connection.ts'
import { lockSingleRow } from '../../store/db/lock-row.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { requireMatch, withEtag } from '../etag.ts'

const show = async (sql: Sql) => withEtag(BrandingChange, await readBranding(sql))

export function registerBranding(app: ApiServer, context: ApiContext): void {
  const common = { tags: ['branding'], response: { 200: Branding } }
  app.get(
    '/branding',
    {
      config: { needs: 'read' },
      schema: { ...common, operationId: 'getBranding', summary: "Show the operator's name and logo" },
    },
    () => show(context.database.system),
  )
  app.patch(
    '/branding',
    {
      config: { needs: 'operator', fileField: 'logo', conditional: true },
      schema: {
        ...common,
        operationId: 'updateBranding',
        summary: "Change the operator's name or logo",
        body: BrandingChange,
      },
    },
    (request, reply) =>
      change(context, { request, reply }, async (tx) => {
        await requireMatch(request, () => lockSingleRow(tx.sql, 'branding').then(() => show(tx.sql)))
        return withEtag(BrandingChange, await changeBranding(tx, request.identity, request.body))
      }),
  )
}
