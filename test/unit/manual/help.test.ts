/** Follows the dashboard's links into the manual as it is installed, and asks its search. */
import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, posix } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { anchorOfKeyword, keywords } from '../../../coordinator/core/notifications/keywords.ts'
import { readinessIds } from '../../../coordinator/core/operations/readiness/ids.ts'
import { warningKinds } from '../../../coordinator/core/warnings/kinds.ts'
import type { Me } from '../../../coordinator/web/api/resources.ts'
import {
  causeHelpHref,
  contentsHref,
  helpHref,
  pageHelpHref,
  pageTopics,
  readinessHelpHref,
  topics,
  warningHelpHref,
} from '../../../coordinator/web/help/links.ts'
import { parseRoute } from '../../../coordinator/web/links.ts'
import { searchIn } from '../../../coordinator/web/manual/search.ts'
import { pagesFor } from '../../../coordinator/web/navigation/sections.ts'
import { helpEntriesOf } from '../../../coordinator/web/search/entries.ts'
import { buildManual } from '../../../scripts/manual/build.ts'
import { ofProbes, seenByReporter, seenByTests } from '../../../scripts/manual/lists/messages/cause-help.ts'

const webRoot = mkdtempSync(join(tmpdir(), 'mailscout-manual-'))
afterAll(() => rmSync(webRoot, { recursive: true }))
await buildManual(join(webRoot, 'manual'))

const read = (path: string) => readFileSync(join(webRoot, path), 'utf8')
const files = new Set(globSync('manual/**/*.*', { cwd: webRoot }))
const pages = new Map([...files].filter((file) => file.endsWith('.html')).map((file) => [file, read(file)]))
const valuesIn = (html: string, pattern: RegExp) => [...html.matchAll(pattern)].map(([, value = '']) => value)

function isBroken(href: string): boolean {
  const [path = '', id] = posix.normalize(href).split('#')
  if (path === './') return false
  return id === undefined ? !files.has(path) : !pages.get(path)?.includes(` id="${id}"`)
}

/** The type check compares these keys with the codes that the API gives. */
const causeCodes = Object.keys({ ...seenByTests, ...seenByReporter, ...ofProbes })

test.each([
  ['page', [contentsHref, ...Object.values({ ...topics, ...pageTopics }).map(helpHref)]],
  ['warning', warningKinds.map(warningHelpHref)],
  ['readiness item', readinessIds.map(readinessHelpHref)],
  ['keyword', keywords.map((keyword) => helpHref(`alerts/messages#${anchorOfKeyword(keyword)}`))],
  ['cause', [...causeCodes, null].map(causeHelpHref)],
])('the link of each %s leads to a section', (_what, hrefs) => {
  expect(hrefs.length).toBeGreaterThan(20)
  expect(hrefs.filter(isBroken)).toEqual([])
})

test('each page of the navigation has a section of its own', () => {
  const operator = { customer_id: null, scope: 'operator' } as Me
  expect(pagesFor(operator, true).filter(({ path }) => !Object.hasOwn(pageTopics, path))).toEqual([])
})

test.each([
  ['#/monitors/new/choose?discovery=1', 'testing/choose'],
  ['#/monitors/42', 'start/dashboard#look-at-a-monitor'],
  ['#/monitors/42/settings', 'reference/monitors'],
  ['#/domains/1/acme.example?tab=dns', 'testing/deliverability#see-what-to-fix'],
  ['#/contacts/42', 'alerts/channels'],
  ['#/settings/voice', 'alerts/sms#phone-calls'],
  ['#/constructor', 'README'],
])('the help for %s is %s', (hash, topic) => {
  expect(pageHelpHref(parseRoute(hash))).toBe(helpHref(topic))
})

test('every link, picture and style sheet in the installed manual is there, and no page has an id twice', () => {
  const faults = [...pages].flatMap(([page, html]) => {
    const hrefs = valuesIn(html, / (?:href|src)="([^"]+)"/g)
      .filter((href) => !URL.canParse(href))
      .map((href) => (href.startsWith('#') ? page + href : posix.join(posix.dirname(page), href)))
    const ids = valuesIn(html, / id="([^"]+)"/g)
    return [...hrefs.filter(isBroken), ...ids.filter((id, at) => ids.indexOf(id) < at)].map(
      (fault) => `${page}: ${fault}`,
    )
  })
  expect(faults).toEqual([])
})

test('the internals are not installed, and no guide needs them for more than a figure', () => {
  expect([...files].filter((file) => /internals|decisions|CONTRIBUTING/.test(file))).toEqual([])
  const needed = [...pages]
    .filter(([page]) => /^manual\/docs\/\w+\//.test(page))
    .flatMap(([, html]) =>
      valuesIn(html, /<code>(docs\/(?:internals|decisions)\/[^<]+)<\/code> in the source/g),
    )
  expect(new Set(needed)).toEqual(new Set(['docs/internals/measurements.md']))
})

const search = searchIn(JSON.parse(read('manual/passages.json')))

test.each([
  ['MAILSCOUT_SMTP', 'reference/settings.html#alerts'],
  ['My filter holds the tests', 'testing/allowlisting.html'],
  ['What does SMS cost?', 'alerts/sms.html#what-sms-cost'],
  ['which ports', 'operation/network.html#ports'],
  ['rolling back', 'operation/upgrading.html#roll-back'],
  ['  we are CHANGING our mx ', 'testing/changes.html'],
  ['greylsting', 'testing/choose.html#does-greylisting-cause-false-alerts'],
  ['prometh', 'operation/monitoring.html#prometheus-and-grafana'],
])('a search for "%s" has %s among its first three matches', (typed, href) => {
  expect(search(typed).slice(0, 3)).toContainEqual(expect.objectContaining({ href: `docs/${href}` }))
})

test.each([
  ['maybe down', 'MAYBE DOWN'],
  ['DOWN acme.example: queue stuck. Seen by 3 of 3 locations. Last OK 03:12 UTC. Ack Code K7QX', 'DOWN'],
  ['(repeat) UP OR CLOSED 2 monitors at mx.example', 'CLOSED'],
  ['MONITORING OUTAGE: 12 monitors', 'BLIND'],
  ['audit log', 'See who changed something'],
  ['Locked out?', 'If you cannot sign in'],
])('a search for "%s" begins with %s', (typed, title) => {
  expect(search(typed)[0]?.title).toBe(title)
})

test.each(['', '?!', 'how do I', 'zzzzzz'])('a search for "%s" finds nothing', (typed) => {
  expect(search(typed)).toEqual([])
})

test("the dashboard's search offers headings from three letters on", () => {
  const headings = JSON.parse(read('manual/headings.json'))
  expect(helpEntriesOf('Maybe down', headings)[0]).toMatchObject({
    href: helpHref('alerts/messages#maybe-down'),
    note: 'I got this message',
  })
  expect(helpEntriesOf('ma', headings)).toEqual([])
})
