import { ProbeChecks } from '../../contract/fleet/probe-checks.ts'
import { ById } from '../../contract/schemas.ts'
import { checkProbe, isRunning } from '../../core/fleet/probe-checks/checks.ts'
import { suggestDomain } from '../../core/fleet/probe-checks/inbox-domain.ts'
import { blockedSubmissionOf, recommendMail } from '../../core/fleet/probe-checks/mail.ts'
import { isOutdated } from '../../core/fleet/probe-problems/doctor.ts'
import { listCheckFacts } from '../../flow/fleet/probe-checks.ts'
import { found } from '../../manage/errors.ts'
import { startChecks } from '../../manage/fleet/probe-checks.ts'
import type { Sql } from '../../store/db/connection.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { isoOrNull } from '../views.ts'

const path = '/probes/:id/checks'
const ofProbe = { tags: ['probes'], params: ById }
const config = { needs: 'operator' } as const

const ofRetired: Omit<ProbeChecks, 'suggested_domain'> = {
  status: 'not_ready',
  next: null,
  checks: [],
  running: false,
  due: false,
  checked_at: null,
  recommended_mail: null,
  submission_blocked: false,
}

export function registerProbeChecks(app: ApiServer, context: ApiContext): void {
  async function show(sql: Sql, id: string): Promise<ProbeChecks> {
    const { facts, place, others } = found((await listCheckFacts(context, sql, [id])).factsOf(id), 'probe')
    const suggested_domain = suggestDomain(place, others, context.setup.returnDomains)
    if (facts === undefined) return { ...ofRetired, suggested_domain }
    const running = isRunning(facts)
    return {
      ...checkProbe(facts),
      running,
      due: facts.state === 'connected' && !running && isOutdated(facts),
      checked_at: isoOrNull(facts.doctor?.created_at ?? null),
      recommended_mail: recommendMail(facts),
      submission_blocked: blockedSubmissionOf(facts) !== undefined,
      suggested_domain,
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
