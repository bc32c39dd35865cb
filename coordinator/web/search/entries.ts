/** What a search offers: the coordinator's matches, the dashboard's pages and the manual's headings. Pure. */
import type { SearchResult } from '../../contract/operations/search.ts'
import { teamId } from '../../core/access/team.ts'
import { searchWords } from '../../core/monitors/search-words.ts'
import { inUnicode } from '../../core/text/international-domains.ts'
import { contentsHref, manualRoot } from '../help/links.ts'
import {
  customerHref,
  domainHref,
  incidentHref,
  monitorHref,
  monthlyReportHref,
  probeHref,
  withQuery,
} from '../links.ts'
import type { Heading } from '../manual/passage.ts'
import { lastReportMonth, monthText } from '../state/report-month.ts'

export type Entry = {
  kind: string
  title: string
  note: string
  href: string
  /** It is not a page of the dashboard, and opens beside it. */
  isFile?: true
}
export type PageName = { path: string; title: string }
export type Viewer = { seesCustomers: boolean; nowMs: number }

/** A page whose title begins with what was typed comes first, and other pages last. */
export function entriesOf(
  typed: string,
  found: readonly SearchResult[],
  pages: readonly PageName[],
  viewer: Viewer,
): Entry[] {
  const words = searchWords(typed)
  const named = pages.filter(({ title }) => words.every((word) => title.toLowerCase().includes(word)))
  const isMeant = ({ title }: PageName) => title.toLowerCase().startsWith(words.join(' '))
  const bestCustomer = found.find(({ type }) => type === 'customer')
  const matches = found.flatMap((result) => [
    ...(result.type === 'customer' && !viewer.seesCustomers ? [] : [entryOf(result, viewer)]),
    ...(result === bestCustomer ? [reportOf(result, viewer)] : []),
  ])
  return [
    ...named.filter(isMeant).map(pageEntry),
    ...matches,
    ...named.filter((page) => !isMeant(page)).map(pageEntry),
  ]
}

const helpEntriesMax = 4

/** The shortest headings come first, because they are the closest to what was typed. */
export function helpEntriesOf(typed: string, headings: readonly Heading[]): Entry[] {
  const words = searchWords(typed)
  if (words.join('').length < 3) return []
  return headings
    .filter(({ title }) => words.every((word) => ` ${title.toLowerCase()}`.includes(` ${word}`)))
    .toSorted((a, b) => a.title.length - b.title.length)
    .slice(0, helpEntriesMax)
    .map(({ href, page, title }) => ({
      kind: 'Help',
      title,
      note: page === title ? '' : page,
      href: manualRoot + href,
      isFile: true,
    }))
}

export const manualSearchEntry = (typed: string): Entry => ({
  kind: 'Help',
  title: `Search the manual for “${typed}”`,
  note: '',
  href: withQuery(contentsHref, { q: typed }),
  isFile: true,
})

const pageEntry = ({ path, title }: PageName): Entry => ({ kind: 'Page', title, note: '', href: `#/${path}` })

const kinds: Record<SearchResult['type'], { kind: string; href: (result: SearchResult) => string }> = {
  incident: { kind: 'Incident', href: ({ id }) => incidentHref(id) },
  domain: { kind: 'Domain', href: ({ customer_id, name }) => domainHref(customer_id, name) },
  customer: { kind: 'Customer', href: ({ id }) => customerHref(id) },
  monitor: { kind: 'Monitor', href: ({ id }) => monitorHref(id) },
  probe: { kind: 'Probe', href: ({ id }) => probeHref(id) },
  contact: {
    kind: 'Contact',
    href: ({ id, customer_id }) =>
      withQuery(`#/contacts/${id}`, { customer: customer_id === teamId ? teamId : undefined }),
  },
}

function entryOf(result: SearchResult, { seesCustomers }: Viewer): Entry {
  const { type, name, detail, customer_name } = result
  const owner = seesCustomers && type !== 'customer' && type !== 'probe' ? customer_name : null
  return {
    kind: kinds[type].kind,
    title: type === 'domain' ? inUnicode(name) : name,
    note: [detail !== name && detail && inUnicode(detail), owner].filter(Boolean).join(' · '),
    href: kinds[type].href(result),
  }
}

function reportOf(result: SearchResult, { seesCustomers, nowMs }: Viewer): Entry {
  const { id, name, customer_since, customer_time_zone } = result
  const month = lastReportMonth(Date.parse(customer_since), nowMs, customer_time_zone)
  return {
    kind: 'Report',
    title: `Monthly report, ${monthText(month, nowMs, customer_time_zone)}`,
    note: seesCustomers ? name : '',
    href: monthlyReportHref(id, month),
    isFile: true,
  }
}
