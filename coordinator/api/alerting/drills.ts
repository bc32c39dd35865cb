import { isoTime, secondMs } from '../../../common/durations.ts'
import { MailscoutError } from '../../../common/errors.ts'
import { numberOf } from '../../channels/voice/account.ts'
import {
  Drill,
  DrillPreview,
  DrillQuery,
  DrillSummary,
  NewDrill,
  type DrillMessage as ShownMessage,
} from '../../contract/alerting/drills.ts'
import { ById, listOf, query } from '../../contract/schemas.ts'
import { statusOfDrill } from '../../core/alerting/drill.ts'
import { type DrillRefusal, drillLimits } from '../../core/alerting/drill-limits.ts'
import { type DrillMessage, readDrillMessages } from '../../flow/alerting/drills.ts'
import { endDrillAs, planDrill, refusalOf, startDrill } from '../../manage/alerting/drills.ts'
import { found } from '../../manage/errors.ts'
import { type DrillRow, findDrill, findDrillOrigin, listDrills } from '../../store/alerting/drills.ts'
import type { Sql } from '../../store/db/connection.ts'
import { change } from '../change.ts'
import { type ApiContext, type ApiServer, read, showList } from '../context.ts'
import { RateLimited } from '../problem.ts'

const tags = ['escalation-policies']

export function registerDrills(app: ApiServer, context: ApiContext): void {
  addStart(app, context)
  addReads(app, context)
  addEnds(app, context)
}

function addStart(app: ApiServer, context: ApiContext): void {
  app.post(
    '/drills/preview',
    {
      config: { needs: 'write' },
      schema: {
        tags,
        operationId: 'previewDrill',
        summary: 'Preview a drill',
        description: 'Who would be alerted and when, and how many paid messages that takes. Nothing is sent.',
        body: NewDrill,
        response: { 200: DrillPreview },
      },
    },
    ({ identity, body }) =>
      read(context, identity.customer_id, async (sql) => {
        const plan = await planDrill({ ...context, sql }, identity, body)
        const { drill, messages, silent_steps } = plan
        return {
          ...drill,
          messages: messages.map((message) => showMessage({ ...message, answered_ms: null }, drill)),
          silent_steps,
          duration_s: Math.round((drill.ends_ms - drill.started_ms) / secondMs),
          refusal: (await refusalOf({ ...context, sql }, plan))?.message ?? null,
        }
      }),
  )

  app.post(
    '/drills',
    {
      config: { needs: 'write' },
      schema: {
        tags,
        operationId: 'startDrill',
        summary: 'Start a drill',
        description:
          'Takes one round of the policy for real, with messages that start with `TEST`. Webhooks and ' +
          'PagerDuty get their test event. It ends when somebody acknowledges it, or by itself. A customer ' +
          `or the team can start ${drillLimits.perDay} in 24 hours.`,
        body: NewDrill,
        response: { 201: Drill },
      },
    },
    (request, reply) =>
      change(context, { request, reply: reply.code(201) }, async (tx) => {
        const drill = await startDrill(tx, request.identity, request.body)
        if ('message' in drill) throw errorOf(drill, context.runtime.wallMs())
        return await showDrill(tx.sql, drill)
      }),
  )
}

const errorOf = ({ code, message, again_ms }: DrillRefusal, nowMs: number): Error =>
  again_ms === undefined
    ? new MailscoutError(code, message)
    : new RateLimited(message, Math.max(1, Math.ceil((again_ms - nowMs) / secondMs)))

function addReads(app: ApiServer, context: ApiContext): void {
  app.get(
    '/drills',
    {
      config: { needs: 'read' },
      schema: {
        tags,
        operationId: 'listDrills',
        summary: 'List drills',
        querystring: DrillQuery,
        response: { 200: listOf(DrillSummary) },
      },
    },
    (request) =>
      showList(
        context,
        request,
        (sql, whose, paging) => listDrills(sql, whose, request.query.escalation_policy_id, paging),
        showSummary,
      ),
  )

  app.get(
    '/drills/:id',
    {
      config: { needs: 'read' },
      schema: {
        tags,
        operationId: 'getDrill',
        summary: 'Show a drill',
        description: 'Who was reached and how soon, who has acknowledged it, and who is next.',
        params: ById,
        response: { 200: Drill },
      },
    },
    ({ identity: { customer_id: whose }, params }) =>
      read(context, whose, async (sql) =>
        showDrill(sql, found(await findDrill(sql, whose, params.id), 'drill')),
      ),
  )
}

function addEnds(app: ApiServer, context: ApiContext): void {
  const summaries = { acknowledge: 'Acknowledge a drill', stop: 'Stop a drill' }
  for (const verb of ['acknowledge', 'stop'] as const)
    app.post(
      `/drills/:id/${verb}`,
      {
        config: { needs: 'write' },
        schema: {
          tags,
          operationId: `${verb}Drill`,
          summary: summaries[verb],
          description: 'Nobody else is alerted. Safe to repeat.',
          params: ById,
          body: query({}),
          response: { 200: Drill },
        },
      },
      (request, reply) =>
        change(context, { request, reply }, async (tx) =>
          showDrill(tx.sql, await endDrillAs(tx, request.identity, request.params.id, verb)),
        ),
    )
}

function showSummary(drill: DrillRow): DrillSummary {
  const { started_ms, ends_ms, ending, ended_by, now_ms, ...rest } = drill
  const isAcknowledged = ending === 'acknowledged'
  return {
    ...rest,
    status: statusOfDrill(drill, now_ms),
    started_at: isoTime(started_ms),
    ends_at: isoTime(ends_ms),
    acknowledged_at: isAcknowledged ? isoTime(ends_ms) : null,
    acknowledged_by: isAcknowledged ? ended_by : null,
  }
}

const showDrill = async (sql: Sql, drill: DrillRow) => ({
  ...showSummary(drill),
  ...(await findDrillOrigin(sql, drill)),
  messages: (await readDrillMessages(sql, drill)).map((message) => showMessage(message, drill)),
})

const showMessage = (
  { step, name, channel, address, status, at_ms, error, answered_ms }: DrillMessage,
  { started_ms }: Pick<DrillRow, 'started_ms'>,
): ShownMessage => ({
  step,
  name,
  channel,
  address: numberOf(address),
  status,
  at: isoTime(at_ms),
  after_ms: Math.max(0, Math.round(at_ms - started_ms)),
  error,
  answered_at: answered_ms === null ? null : isoTime(answered_ms),
})
