/** The dependencies of the routes, and helpers that limit reads to the rows that a key may see. */

import type { IncomingMessage, ServerResponse } from 'node:http'
import type { TypeBoxTypeProvider } from '@fastify/type-provider-typebox'
import type { FastifyBaseLogger, FastifyInstance, FastifyRequest, RawServerDefault } from 'fastify'
import type { BackupMaker } from '../core/operations/daily-backups.ts'
import type { HeavyWork, TaskContext } from '../flow/heavy-work.ts'
import type { ReadInstallation, SetupFacts } from '../flow/monitors/installation.ts'
import { customerOf } from '../manage/actor.ts'
import type { InstallationSettings } from '../settings/installation-settings.ts'
import type { Sql } from '../store/db/connection.ts'
import type { Paging, Whose } from '../store/db/listing.ts'
import { readAs } from '../store/db/read-as.ts'
import type { Authenticator, Identity, Needs } from './access/auth.ts'
import type { FailedSignIns } from './access/failed-sign-ins.ts'
import type { PasswordChecker } from './access/passwords/checker.ts'
import type { Client } from './client-address.ts'
import { type PageQuery, pageOf, pagingOf } from './cursor.ts'
import type { LiveHub } from './incidents/live.ts'
import type { TokenBuckets } from './rate-limit.ts'
import type { CurrentBranding } from './settings/current-branding.ts'
import type { SmallRequestIf } from './small-requests.ts'

/** The setup in the coordinator's main process, which can also control the built-in probe and backups. */
export type Setup = SetupFacts & {
  builtIn?: { readonly mailVariable: string | null; review(): Promise<void> }
  backupMaker?: BackupMaker
}

/** The part of the context that is available in a worker process. */
export type RouteContext = TaskContext & { backing: ReadInstallation; heavyWork: HeavyWork }

export type ApiContext = RouteContext & {
  version: string
  authenticator: Authenticator
  passwords: PasswordChecker
  failedSignIns: FailedSignIns
  live: LiveHub
  branding: CurrentBranding
  setup: Setup
  settings: InstallationSettings
  hasSingleSignOn: boolean
  responderPath: string
  probeFolder: string
  /** Rate-limits "Test now" per monitor, because each test sends a message from every location. */
  testNow: TokenBuckets
}

export type ApiServer = FastifyInstance<
  RawServerDefault,
  IncomingMessage,
  ServerResponse,
  FastifyBaseLogger,
  TypeBoxTypeProvider
>

declare module 'fastify' {
  interface FastifyRequest {
    /** Set first on every route under /v1. */
    identity: Identity
    /** Not set in a worker process. */
    client: Client
  }
  interface FastifyContextConfig {
    /** The access that the caller's key must have. Every route under /v1 declares it. */
    needs?: Needs
    /** Its work grows with a customer's data, so it runs in a worker. List it in heavy-resources.ts. */
    heavy?: true
    /** When a request to a heavy route needs no worker. Only for routes that read. */
    smallIf?: SmallRequestIf
    /** The body is a whole file, and the route limits the size of its parts itself. */
    takesFile?: true
    /** This body field holds a file as text, and the route limits its size itself. */
    fileField?: string
    /** The body may have this many values, instead of the usual limit. */
    valuesMax?: number
    /** A text in the request may be this long, instead of the usual limit. */
    textMax?: number
    /** The route honors If-Match (etag.ts). */
    conditional?: true
    /** The route authenticates a reporter itself, and takes no API key. */
    takesReporterToken?: true
  }
}

type Caller = Pick<FastifyRequest, 'identity'>

/** A customer's key lists its own rows, an operator's key those of the named customer, or all. */
export const whoseList = ({ identity }: Caller, customerId: string | undefined): Whose =>
  identity.customer_id === null ? (customerId ?? null) : customerOf(identity, customerId)

export const read = <T>(context: TaskContext, whose: Whose, work: (sql: Sql) => Promise<T>): Promise<T> =>
  readAs(context.database, whose, work)

/**
 * Reads from the replica, for charts and reports, which may be a few seconds old. Any failure is retried on
 * the primary, including "not found", because the monitor may be new.
 */
export function readHistory<T>(
  context: TaskContext,
  whose: Whose,
  work: (sql: Sql) => Promise<T>,
): Promise<T> {
  const { replica } = context
  const fromPrimary = () => read(context, whose, work)
  return replica?.problem() === null
    ? replica.asCustomer(whose ?? '*', work).catch(fromPrimary)
    : fromPrimary()
}

/** Returns one page of a list, limited to the rows that the caller's key may see. */
export async function showList<Row extends { id: string }, View>(
  context: TaskContext,
  request: Caller & { query: PageQuery & { customer_id?: string } },
  list: (sql: Sql, whose: Whose, paging: Paging) => Promise<Row[]>,
  show: (row: Row) => View,
): Promise<{ data: View[]; next_cursor: string | null }> {
  const paging = pagingOf(request.query)
  const whose = whoseList(request, request.query.customer_id)
  return pageOf(await read(context, whose, (sql) => list(sql, whose, paging)), paging.limit, show)
}
