import { ProbeChecks } from '../../contract/fleet/probe-checks.ts'
import { ById } from '../../contract/schemas.ts'
import { checkProbe, isOutdated, isRunning } from '../../core/probe-checks/checks.ts'
import { suggestDomain } from '../../core/probe-checks/inbox-domain.ts'
import { recommendMail } from '../../core/probe-checks/mail.ts'
import { readCheckFacts } from '../../flow/fleet/probe-checks.ts'
import { found } from '../../manage/errors.ts'
import { startChecks } from '../../manage/fleet/probe-checks.ts'
import type { Sql } from '../../store/db/connection.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { isoOrNull } from '../views.ts'

const path = '/probes/:id/checks'
const ofProbe = { tags: ['probes'], params: ById }
const config = { needs: 'operator' } as const

export function registerProbeChecks(app: ApiServer, context: ApiContext): void {
  async function show(sql: Sql, id: string): Promise<ProbeChecks> {
    const facts = found(await readCheckFacts(sql, id), 'probe')
    const running = isRunning(facts)
    return {
      ...checkProbe(facts),
      running,
      due: facts.state === 'connected' && facts.takes_requests && !running && isOutdated(facts),
      checked_at: isoOrNull(facts.doctor?.created_at ?? null),
      recommended_mail: recommendMail(facts),
      suggested_domain: suggestDomain(facts.place, facts.others, context.setup.returnDomains),
    }
  }

  app.get(
    path,
    {
      config,
      schema: {
        ...ofProbe,
        operationId: 'getProbeChecks',
        summary: 'Show whether a probe is ready, and what to do next',
        response: { 200: ProbeChecks },
      },
    },
    ({ params }) => show(context.database.system, params.id),
  )

  app.post(
    path,
    {
      config,
      schema: {
        ...ofProbe,
        operationId: 'runProbeChecks',
        summary: 'Have a probe run its doctor',
        description: 'It changes nothing and sends no mail. Repeat `GET` until `running` is false.',
        response: { 202: ProbeChecks },
      },
    },
    (request, reply) =>
      change(context, { request, reply: reply.code(202) }, async (tx) => {
        await startChecks(tx, request.params)
        return await show(tx.sql, request.params.id)
      }),
  )
}
