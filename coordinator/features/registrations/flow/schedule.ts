/** Follows the setting and the domains, and hands each due look-up to its registry's queue. */
import { randomFraction } from '../../../../common/runtime.ts'
import { inTransaction, type Transaction } from '../../../flow/context.ts'
import { closeWarningsOfKind } from '../../../store/warnings/warnings.ts'
import { dependenciesOf } from '../core/dependencies.ts'
import { finish } from '../core/look-up.ts'
import { queryUrl } from '../core/rdap.ts'
import { readServices } from '../store/bootstrap.ts'
import {
  claimUnlinkedDomains,
  deleteRegistrations,
  hasRegistrations,
  lockRegistrations,
  replaceLinks,
  requestRegistrationReviews,
} from '../store/links.ts'
import { lockDueRegistrations, lockOverdueReferrals, saveFinished, saveSteps } from '../store/look-ups.ts'
import { refreshBootstrap } from './bootstrap.ts'
import type { RdapContext } from './request.ts'

const domainsAtOnce = 1000

export async function scheduleLookUps(context: RdapContext): Promise<void> {
  const url = context.settings.rdapBootstrapUrl
  if (url === null) {
    if (await hasRegistrations(context.database.system)) await inTransaction(context, switchOff)
    return
  }
  await refreshBootstrap(context, url)
  await inTransaction(context, async (tx) => {
    await lockRegistrations(tx.sql)
    await linkDomains(tx)
    await finishOverdue(tx)
    await startDue(tx, url)
  })
}

async function switchOff({ sql }: Transaction): Promise<void> {
  await lockRegistrations(sql)
  await deleteRegistrations(sql)
  await closeWarningsOfKind(sql, 'domain_registration', 'check_disabled')
}

async function linkDomains({ sql }: Transaction): Promise<void> {
  const domains = await claimUnlinkedDomains(sql, domainsAtOnce)
  const links = domains.flatMap(({ id, customer_id, name, mx }) =>
    dependenciesOf(name, mx ?? []).map((dependency) => ({ ...dependency, customer_id, domain_id: id })),
  )
  if (links.length > 0) await replaceLinks(sql, links)
}

async function finishOverdue({ sql, runtime }: Transaction): Promise<void> {
  const overdue = await lockOverdueReferrals(sql, domainsAtOnce)
  if (overdue.length === 0) return
  const finished = overdue.map((known) =>
    finish(known, { answer: known.fallback }, known.now_ms, randomFraction(runtime)),
  )
  const names = finished.map(({ name }) => name)
  await saveFinished(sql, finished)
  await requestRegistrationReviews(sql, names)
}

async function startDue({ sql, runtime }: Transaction, bootstrapUrl: string): Promise<void> {
  const due = await lockDueRegistrations(sql, domainsAtOnce)
  if (due.length === 0) return
  const services = await readServices(sql, bootstrapUrl)
  const failure = { code: services === null ? 'no_bootstrap' : 'no_service' } as const
  const started = []
  const failed = []
  for (const known of due) {
    const url = services && queryUrl(services, known.name)
    if (url === null) failed.push(finish(known, { failure }, known.now_ms, randomFraction(runtime)))
    else started.push({ name: known.name, step: { url, redirects: 0 } })
  }
  await saveSteps(sql, started)
  await saveFinished(sql, failed)
}
