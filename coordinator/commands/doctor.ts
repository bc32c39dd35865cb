/** `mailscout doctor coordinator`: checks the machine, database, local and public URLs, and readiness. */

import { accessSync, constants } from 'node:fs'
import { isIPv6 } from 'node:net'
import { join } from 'node:path'
import {
  answerMsMax,
  evaluateClock,
  examine,
  examineDisk,
  reachCoordinator,
} from '../../common/doctor/examine.ts'
import { type Finding, remark } from '../../common/doctor/finding.ts'
import { noProxies } from '../../common/http/proxies.ts'
import { WrongAnswer } from '../../common/http/wrong-answer.ts'
import { silentLogger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { CoordinatorConfig } from '../config.ts'
import type { Readiness } from '../core/operations/readiness/readiness.ts'
import { addSignInLink } from '../manage/access/sign-in-links.ts'
import { refuseEmptyDatabase, refuseMissingEmbedded } from '../process/database-in-use.ts'
import { actAsOwner, examineDatabase } from '../store/db/examine.ts'
import { inRunningDatabase } from './running-database.ts'

export async function examineCoordinator(config: CoordinatorConfig, runtime: Runtime): Promise<Finding[]> {
  const { dataDir, host, port } = config
  const local = `http://${isIPv6(host) ? `[${host}]` : host.replace(/^0\.0\.0\.0$/, '127.0.0.1')}:${port}`
  const publicUrl = config.hasPublicUrl ? config.publicUrl : ((await storedUrl(local)) ?? config.publicUrl)
  const reach = (what: string, url: string, advice: string, proxies = noProxies) =>
    examine(`${what} ${url}`, advice, () =>
      reachCoordinator(`${url.replace(/^http/, 'ws')}/probe`, proxies).then(() => 'answers'),
    )
  const findings = await Promise.all([
    examineDisk(dataDir),
    examine('keys', 'They are created at the first start. If they are lost, restore a backup.', async () => {
      accessSync(join(dataDir, 'keys/coordinator.pem'), constants.R_OK)
      return `in ${join(dataDir, 'keys')}`
    }),
    databaseAndClock(config, runtime),
    reach('coordinator', local, 'Start it and check its log.'),
    reach(
      'public address',
      publicUrl,
      config.https === null
        ? 'Check the public URL, its DNS record and certificate, and that the proxy forwards WebSockets.'
        : 'See "Public URL" below. If that is fine, check the DNS record, and that port 443 is open.',
      config.network.proxies,
    ),
    readiness(local, config, runtime),
  ])
  return findings.flat()
}

const onlyAscii = remark(
  'database: its locale or encoding lacks Unicode, so a search for "müller" can miss "MÜLLER", and an ' +
    'erasure can keep an external ID that is a name in another alphabet',
  'Restore a backup into a database made with: createdb -T template0 -E UTF8 --locale=C.UTF-8',
)

async function databaseAndClock(config: CoordinatorConfig, runtime: Runtime) {
  const { databaseUrl } = config
  const more: Finding[] = []
  const advice =
    databaseUrl === null
      ? 'The embedded database runs with the coordinator: start the coordinator.'
      : 'Check DATABASE_URL and that PostgreSQL is running.'
  const database = await examine('database', advice, async () => {
    const site = { config, runtime, logger: silentLogger }
    refuseMissingEmbedded(site)
    const facts = await inRunningDatabase(config, runtime, async (sql) => {
      await refuseEmptyDatabase(site, sql)
      return await examineDatabase(sql)
    })
    if (databaseUrl !== null) more.push(evaluateClock(facts.now_ms - runtime.wallMs(), 'the database'))
    if (!facts.knows_unicode) more.push(onlyAscii)
    const due = facts.migrationsDue === 0 ? '' : '; the next start migrates it'
    return `PostgreSQL ${facts.version}, ${facts.size}${due}`
  })
  return [database, ...more]
}

const ask = (url: string, request: RequestInit = {}): Promise<Response | undefined> =>
  fetch(url, { ...request, redirect: 'manual', signal: AbortSignal.timeout(answerMsMax) }).catch(
    () => undefined,
  )

async function storedUrl(url: string): Promise<string | undefined> {
  const session = await (await ask(`${url}/session`))?.json().catch(() => undefined)
  return (session as { public_url?: string } | undefined)?.public_url
}

/** The operator of `mailscout serve` has no key, so this signs in with a link, asks and signs out. */
async function askSignedIn(url: string, path: string, config: CoordinatorConfig, runtime: Runtime) {
  const link = await inRunningDatabase(config, runtime, async (sql) => {
    await actAsOwner(sql)
    return await addSignInLink(sql, runtime)
  })
  const json = { 'content-type': 'application/json' }
  const session = await ask(`${url}/session`, {
    method: 'POST',
    headers: json,
    body: JSON.stringify({ link }),
  })
  const headers = { cookie: session?.headers.getSetCookie()[0]?.split(';')[0] ?? '', origin: url }
  const answer = await ask(url + path, { headers })
  await ask(`${url}/session`, { method: 'DELETE', headers })
  return answer
}

const kinds = { ok: 'ok', warning: 'note', failing: 'fault' } as const

/** Readiness covers the probes, their clocks and inboxes, the reference servers and alert delivery. */
async function readiness(url: string, config: CoordinatorConfig, runtime: Runtime): Promise<Finding[]> {
  const path = '/v1/readiness'
  const answer = await (config.operatorKey === null
    ? askSignedIn(url, path, config, runtime).catch(() => undefined)
    : ask(url + path, { headers: { authorization: `Bearer ${config.operatorKey}` } }))
  const body = answer?.ok ? await answer.json().catch(() => undefined) : undefined
  const items = (body as Readiness | undefined)?.items
  if (items === undefined) {
    const got = answer && { status: answer.status, headers: Object.fromEntries(answer.headers) }
    const why = got ? `, because ${new WrongAnswer(path, url + path, got).message}` : ''
    const advice = 'This needs a running coordinator and MAILSCOUT_OPERATOR_KEY.'
    return [remark(`probes and phones: not checked${why}`, advice)]
  }
  return items.map(({ id, status, suggestion, title, finding, steps }) => ({
    // Failing backups do not affect alerting, but are a fault of this host.
    kind: suggestion ? 'note' : kinds[id === 'backups' && status !== 'ok' ? 'failing' : status],
    found: `${title}: ${finding}`,
    ...((status !== 'ok' || suggestion) &&
      steps.length > 0 && {
        advice: steps
          .flatMap(({ text, code }) => [text, code ?? []])
          .flat()
          .join('\n'),
      }),
  }))
}
