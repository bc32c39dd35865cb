import Fastify from 'fastify'
import { expect, test } from 'vitest'
import type { ApiContext, ApiServer } from '../../../coordinator/api/context.ts'
import { registerHeavyResources } from '../../../coordinator/api/heavy-resources.ts'
import { registerResources } from '../../../coordinator/api/server.ts'

function heavyRoutesOf(register: (app: ApiServer, context: ApiContext) => void): string[] {
  const routes: string[] = []
  const app: ApiServer = Fastify().withTypeProvider()
  app.addHook('onRoute', ({ method, url, config }) => {
    if (config?.heavy) routes.push(`${method} ${url}`)
  })
  register(app, {} as ApiContext)
  return routes
}

test('a worker process has every route that is forwarded to it', () => {
  expect(heavyRoutesOf(registerHeavyResources)).toContain('GET /readiness')
  expect(heavyRoutesOf(registerResources)).toEqual(heavyRoutesOf(registerHeavyResources))
})
