/** Writes the types of the dashboard's requests from the OpenAPI document. `npm run check` runs it first. */
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import Fastify from 'fastify'
import openapiTS, { astToString, type OpenAPI3 } from 'openapi-typescript'
import ts from 'typescript'
import { registerAccount } from '../coordinator/api/access/account.ts'
import type { ApiContext, ApiServer } from '../coordinator/api/context.ts'
import { collectReference } from '../coordinator/api/openapi/reference.ts'
import { registerResources } from '../coordinator/api/server.ts'

/** The document leaves these open, so that clients accept new values. The dashboard knows them all. */
const exactTypes = new Map(
  Object.entries({
    Monitor: 'Monitor',
    ListedMonitor: 'ListedMonitor',
    Target: 'SentTarget',
    TestUnderWay: 'TestUnderWay',
    Incident: 'Incident',
    FieldError: 'FieldError',
  }).map(([schema, type]) => [
    `#/components/schemas/${schema}`,
    ts.factory.createTypeReferenceNode(`resources.${type}`),
  ]),
)

const app = Fastify() as unknown as ApiServer
app.setValidatorCompiler(() => () => true)
app.setSerializerCompiler(() => String)
const readDocument = collectReference(app, '')
// The routes use their context only to answer requests.
const context = {} as ApiContext
registerResources(app, context)
registerAccount(app, context)
await app.ready()

const { paths = {}, webhooks: _, ...document } = readDocument() as OpenAPI3
// The routes and /forms.json write `:id` where OpenAPI has `{id}`.
const routes = Object.entries(paths).map(([path, route]) => [path.replaceAll(/{(\w+)}/g, ':$1'), route])
const types = await openapiTS(
  { ...document, paths: Object.fromEntries(routes) },
  {
    inject: "import type * as resources from '../coordinator/web/api/resources.ts'",
    transform: (_schema, { path = '' }) => exactTypes.get(path),
  },
)

const folder = join(import.meta.dirname, '../.types')
await mkdir(folder, { recursive: true })
await writeFile(join(folder, 'api.ts'), astToString(types))
