/** The operator's name and logo. They are public, because the sign-in page and status pages show them. */

import { Branding, BrandingChange, type ShownBranding } from '../../contract/settings/branding.ts'
import { found } from '../../manage/errors.ts'
import { changeBranding } from '../../manage/settings/branding.ts'
import type { Sql } from '../../store/db/connection.ts'
import { lockSingleRow } from '../../store/db/lock-row.ts'
import { readBranding } from '../../store/settings/branding.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { requireMatch, withEtag } from '../etag.ts'
import type { File } from '../prepared-file.ts'
import type { CurrentBranding } from './current-branding.ts'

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
    async (request, reply) => {
      const branding = await change(context, { request, reply }, async (tx) => {
        await requireMatch(request, () => lockSingleRow(tx.sql, 'branding').then(() => show(tx.sql)))
        return withEtag(BrandingChange, await changeBranding(tx, request.identity, request.body))
      })
      // The dashboard reads its header next.
      await context.branding.refresh()
      return branding
    },
  )
}

const versionOf = ({ plain }: File): string => plain.headers.etag?.replaceAll(/^W\/|"/g, '') ?? ''

/** For the dashboard, also before anybody has signed in. The path changes with the logo. */
export function shownBranding({ stored, logo }: CurrentBranding): ShownBranding {
  return { name: stored.name, logo_path: logo && `logo?v=${versionOf(logo)}` }
}

/** It is a PNG or JPEG (core/settings/logo.ts), so opening it runs no script. */
export function serveLogo(app: ApiServer, { branding }: ApiContext): void {
  app.get<{ Querystring: { v?: string } }>('/logo', { schema: { hide: true } }, async ({ query }, reply) => {
    const file = found(branding.logo ?? undefined, 'logo')
    // Another coordinator may have announced a version that this one is about to read.
    const caching = query.v === versionOf(file) ? 'public, max-age=31536000, immutable' : 'no-cache'
    return reply.headers({ ...file.plain.headers, 'cache-control': caching }).send(file.plain.body)
  })
}
