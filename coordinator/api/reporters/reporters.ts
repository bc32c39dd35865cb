import type { Static } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import {
  CreatedReporter,
  NewReporter,
  Reporter,
  serverReportsPath,
} from '../../contract/reporters/reporters.ts'
import { createReporter, ownerOfNewReporter, removeReporter } from '../../manage/reporters/reporters.ts'
import { findReporter, listReporters, type ReporterRow } from '../../store/reporters/reporters.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { resourceRoutes } from '../resource.ts'
import { isoOrNull } from '../views.ts'

const show = (row: ReporterRow): Reporter => ({
  ...row,
  created_at: isoTime(row.created_at),
  reported_at: isoOrNull(row.reported_at),
})

export function registerReporters(app: ApiServer, context: ApiContext): void {
  const routes = resourceRoutes(app, context, {
    path: 'reporters',
    name: 'reporter',
    Shown: Reporter,
    view: () => show,
  })
  routes.list({ summary: 'List reporters' }, listReporters)
  routes.show({ summary: 'Show a reporter' }, findReporter)
  const creation = {
    operationId: 'createReporter',
    summary: 'Create a reporter',
    description: 'Create one for each mail server. Its token is shown only in this response.',
    body: NewReporter,
    response: { 201: CreatedReporter },
  }
  routes.route<Static<typeof NewReporter>>('POST', '', creation, async (request, reply) => {
    const whose = ownerOfNewReporter(request.identity, request.body)
    const secret = ['token', 'url', 'install_flag']
    return change(context, { request, reply: reply.code(201), whose, secret }, async (tx) => {
      const { row, token } = await createReporter(tx, request.identity, request.body)
      // A quote in the path would end the quoting of the flag.
      const url = `${context.setup.publicUrl.replaceAll("'", '%27')}${serverReportsPath}#${token}`
      return { ...show(row), token, url, install_flag: `--reporter '${url}'` }
    })
  })
  const description = 'Its token stops working at once, and what it has reported is deleted.'
  routes.remove({ summary: 'Revoke a reporter', description }, removeReporter)
}
