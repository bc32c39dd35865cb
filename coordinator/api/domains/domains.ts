import { domainToASCII } from 'node:url'
import { Domain, DomainDetail, DomainsQuery } from '../../contract/domains/domains.ts'
import { query } from '../../contract/schemas.ts'
import { searchWords } from '../../core/monitors/search-words.ts'
import { checkDomainSoon } from '../../manage/domains/domains.ts'
import { type DomainDetail as DetailRow, findDomain, listDomains } from '../../store/domains/domains.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { resourceRoutes } from '../resource.ts'
import { showDomain, showDomainDetail } from './domain-view.ts'

/** Converts a search term to the stored ASCII form of a domain. Users also paste whole addresses. */
export function asStored(word: string): string {
  const name = word.slice(word.lastIndexOf('@') + 1)
  return /\P{ASCII}/u.test(name) ? domainToASCII(name) || name : name
}

export function registerDomains(app: ApiServer, context: ApiContext): void {
  const resource = { path: 'domains', name: 'domain' }
  resourceRoutes(app, context, { ...resource, Shown: Domain, view: () => showDomain }).list(
    {
      summary: 'List domains',
      description: 'A domain is checked for deliverability while a monitor sends it mail, or checks it.',
      querystring: DomainsQuery,
    },
    (sql, whose, paging, { search = '', ...filter }) =>
      listDomains(sql, whose, paging, { ...filter, search: searchWords(search).map(asStored) }),
  )
  const show = (row: DetailRow) => showDomainDetail(row, context.settings.rdapBootstrapUrl !== null)
  const one = resourceRoutes(app, context, { ...resource, Shown: DomainDetail, view: () => show })
  one.show({ summary: 'Show a domain with its checks and records' }, findDomain)
  one.change(
    {
      verb: 'check',
      summary: 'Check a domain now',
      description:
        'All its locations check the records at `next_check_at`, which is at least 30 seconds after the ' +
        'last check, and authenticate the next returned message. Its registration is looked up too.',
      body: query({}),
    },
    checkDomainSoon,
  )
}
