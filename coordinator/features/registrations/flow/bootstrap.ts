/** Keeps the list of registries up to date. While it cannot be read, the last copy stays in use. */

import { usableUrl } from '../../../core/settings/rdap-url.ts'
import { isRedirect, readBootstrap, redirectsMax, type Services } from '../core/rdap.ts'
import { claimBootstrap, saveBootstrap } from '../store/bootstrap.ts'
import { lockRegistrations } from '../store/links.ts'
import { type RdapContext, request } from './request.ts'

export async function refreshBootstrap(context: RdapContext, url: string): Promise<void> {
  const { database, logger } = context
  if (!(await claimBootstrap(database.system, url))) return
  const read = await download(context, url)
  if ('error' in read) return logger.warn({ reason: read.error }, 'the RDAP bootstrap file cannot be read')
  await database.system.begin(async (sql) => {
    await lockRegistrations(sql)
    await saveBootstrap(sql, url, read.services)
  })
}

async function download(
  context: RdapContext,
  url: string,
  redirects = 0,
): Promise<{ services: Services } | { error: string }> {
  const reply = await request(context, url)
  if ('error' in reply) return reply
  const next = isRedirect(reply.status) && redirects < redirectsMax ? usableUrl(reply.location, url) : null
  if (next !== null) return await download(context, next, redirects + 1)
  if (reply.status !== 200) return { error: `the server responded with status ${reply.status}` }
  const services = readBootstrap(reply.body)
  return services === null ? { error: 'it lists no RDAP services' } : { services }
}
