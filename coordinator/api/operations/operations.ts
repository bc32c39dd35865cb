/** The coordinator's liveness, readiness and metrics endpoints. */
import type { Registry } from '@prometheus-io/client'
import { Type } from 'typebox'
import { nameSchemas } from '../../contract/names.ts'
import { field, Text } from '../../contract/schemas.ts'
import { isOverTls } from '../client-address.ts'
import type { ApiServer } from '../context.ts'
import { describeProblem, sendProblem } from '../problem.ts'

const Ok = Type.Object({ status: field(Text, 'Always `ok`', 'ok') })
const Ready = Type.Object({ status: field(Text, 'Always `ready`', 'ready') })
nameSchemas({ Alive: Ok, Ready })

const Metrics = field(Text, 'Prometheus text format', 'mailscout_probe_sessions 3')

export function registerOperations(
  app: ApiServer,
  context: { ready: () => Promise<void>; registry: Registry },
): void {
  const schema = { tags: ['operations'] }

  app.get(
    '/healthz',
    {
      schema: {
        ...schema,
        operationId: 'checkAlive',
        summary: 'Check that the process is alive',
        response: { 200: Ok },
      },
    },
    async () => ({ status: 'ok' }),
  )

  app.get(
    '/readyz',
    {
      schema: {
        ...schema,
        operationId: 'checkReady',
        summary: 'Check that the coordinator is ready',
        description:
          'Returns 200 if this process can write to its database, otherwise 503. A backlog in a shared ' +
          'queue does not affect the result.',
        response: { 200: Ready },
      },
    },
    async (request, reply) => {
      try {
        await context.ready()
        return { status: 'ready' }
      } catch (error) {
        request.log.warn({ err: error }, 'not ready')
        return sendProblem(
          reply.header('retry-after', '2'),
          describeProblem('NOT_READY', 'This coordinator cannot write to its database'),
        )
      }
    },
  )

  const metrics = {
    ...schema,
    operationId: 'getMetrics',
    summary: 'Get Prometheus metrics',
    produces: ['text/plain'],
  }
  app.get('/metrics', { schema: { ...metrics, response: { 200: Metrics } } }, async (request, reply) => {
    // They need no key, and the HTTPS port is open to the internet.
    if (isOverTls(request)) return reply.callNotFound()
    return reply.type(context.registry.contentType).send(await context.registry.metrics())
  })
}
