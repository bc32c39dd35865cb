/** `mailscout doctor coordinator`: its machine, its database, the ways to it, and its readiness list. */

import { accessSync, constants } from 'node:fs'
import { isIPv6 } from 'node:net'
import { join } from 'node:path'
import { answerMsMax, examine, examineDisk, judgeClock, reachCoordinator } from '../common/doctor/examine.ts'
import { type Finding, remark } from '../common/doctor/finding.ts'
import { noProxies } from '../common/http/proxies.ts'
import { silentLogger as logger } from '../common/log.ts'
import type { Runtime } from '../common/runtime.ts'
import type { CoordinatorConfig } from './config.ts'
import type { Readiness } from './core/readiness/readiness.ts'
import { asAdministrator } from './store/db/database.ts'
import { examineDatabase } from './store/db/examine.ts'
import { runningConnection } from './store/embedded/embedded.ts'

export async function examineCoordinator(config: CoordinatorConfig, runtime: Runtime): Promise<Finding[]> {
  const { dataDir, host, port, publicUrl } = config
  const local = `http://${isIPv6(host) ? `[${host}]` : host.replace(/^0\.0\.0\.0$/, '127.0.0.1')}:${port}`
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
      'Check PUBLIC_URL, its DNS record and certificate, and that the proxy forwards WebSockets.',
      config.network.proxies,
    ),
    readiness(local, config.operatorKey),
  ])
  return findings.flat()
}

async function databaseAndClock({ databaseUrl, dataDir }: CoordinatorConfig, runtime: Runtime) {
  const clock: Finding[] = []
  const advice =
    databaseUrl === null
      ? 'The embedded database runs with the coordinator: start the coordinator.'
      : 'Check DATABASE_URL and that PostgreSQL is running.'
  const database = await examine('database', advice, async () => {
    const address = databaseUrl ?? (await runningConnection({ dataDir, logger, runtime }))
    const facts = await asAdministrator({ address, logger, runtime, waitMs: 0 }, (pool) =>
      pool.begin(examineDatabase),
    )
    if (databaseUrl !== null) clock.push(judgeClock(facts.now_ms - runtime.wallMs(), 'the database'))
    const due = facts.migrationsDue === 0 ? '' : '; the next start migrates it'
    return `PostgreSQL ${facts.version}, ${facts.size}${due}`
  })
  return [database, ...clock]
}

const kinds = { ok: 'ok', warning: 'note', failing: 'fault' } as const

/** It tells of the probes, their clocks and inboxes, the references and the way to the phones. */
async function readiness(url: string, key: string | null): Promise<Finding[]> {
  const request = { headers: { authorization: `Bearer ${key}` }, signal: AbortSignal.timeout(answerMsMax) }
  const answer = await fetch(`${url}/v1/readiness`, request).catch(() => undefined)
  if (!answer?.ok)
    return [
      remark(
        'probes and phones: not checked',
        'This needs a running coordinator and MAILSCOUT_OPERATOR_KEY.',
      ),
    ]
  const { items } = (await answer.json()) as Readiness
  return items.map(({ status, title, finding, steps }) => ({
    kind: kinds[status],
    found: `${title}: ${finding}`,
    ...(status !== 'ok' &&
      steps.length > 0 && {
        advice: steps
          .flatMap(({ text, code }) => [text, code ?? []])
          .flat()
          .join('\n'),
      }),
  }))
}
