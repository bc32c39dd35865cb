/**
 * Splits the XML of DMARC reports into their sections, ignoring namespaces and case. It forgives what real
 * reporters get wrong inside a value or around a report, but not a missing part, which changes the totals.
 */
import { SAXParser } from 'sax'
import { nestingMax, notAReport, Refused, tooDeep } from './refuse.ts'

export type Section = { name: string; values: Record<string, string>; sections: Section[] }

/** By parent. `dkim` and `spf` are sections in `auth_results`, but values in `policy_evaluated`. */
const sectionNames = new Map<string, string[]>([
  ['', ['feedback']],
  ['feedback', ['report_metadata', 'policy_published', 'record']],
  ['report_metadata', ['date_range']],
  ['record', ['row', 'identifiers', 'auth_results']],
  ['row', ['policy_evaluated']],
  ['policy_evaluated', ['reason']],
  ['auth_results', ['dkim', 'spf']],
])
const valueNames = new Set([
  ...['org_name', 'email', 'report_id', 'begin', 'end', 'domain', 'p', 'source_ip', 'count', 'disposition'],
  ...['dkim', 'spf', 'type', 'comment', 'header_from', 'envelope_from', 'selector', 'result', 'scope'],
])

/** RFC 9990 asks for at most 100 signatures in a record. */
const sectionsMax = 200
const errorsMax = 100

/** A `<` that starts no tag, or a `&` that starts no entity. CDATA is matched only to be kept. */
const strayMarkup = /<!\[CDATA\[[^<]*?\]\]>|<(?![?!]|\/?[a-z_][\w:.-]*(?:\s[^<>]*)?\/?>)|&(?!#?\w+;)/gi
const escapes: Record<string, string> = { '<': '&lt;', '&': '&amp;' }

const lostPart = () => new Refused('truncated', 'is truncated: a part of it is missing')

/** A record is handed over at once and not kept, because a report can have many thousands. */
export function readSections(
  xml: string,
  on: { record: (record: Section, report: Section) => void; report: (report: Section) => void },
): void {
  const parser = new SAXParser(true, { multipleDocuments: true })
  const root: Section = { name: '', values: {}, sections: [] }
  const sections = [root]
  /** For each open element, whether it is a section. */
  const open: boolean[] = []
  let text = ''
  let errors = 0
  let hasReport = false
  const current = () => sections.at(-1) ?? root

  parser.onerror = ({ cause }) => {
    const closesNothing =
      cause?.closeTag !== undefined && !parser.tags.some((tag) => tag.name === cause.closeTag)
    if (closesNothing && current() !== root) throw lostPart()
    if (++errors > errorsMax) throw hasReport ? new Refused('damaged', 'is not readable XML') : notAReport()
    parser.resume()
  }
  parser.ontext = (more) => {
    text += more
  }
  parser.oncdata = parser.ontext
  parser.onopentag = (tag) => {
    const name = localName(tag.name)
    const isSection = sectionNames.get(current().name)?.includes(name) === true
    if (name === 'record' && !isSection && current() !== root) throw lostPart()
    if (isSection) sections.push({ name, values: {}, sections: [] })
    hasReport ||= isSection
    if (open.push(isSection) > nestingMax) throw tooDeep()
    text = ''
  }
  parser.onclosetag = (tagName) => {
    const section = current()
    if (!open.pop()) {
      const name = localName(tagName)
      if (valueNames.has(name)) section.values[name] ??= text
      return
    }
    if (parser.tag?.isImplicitlyClosed) throw lostPart()
    sections.pop()
    if (section.name === 'feedback') on.report(section)
    else if (section.name === 'record') on.record(section, current())
    else if (current().sections.length < sectionsMax) current().sections.push(section)
  }

  parser.write(xml.replace(strayMarkup, (found) => escapes[found] ?? found))
  if (current() !== root) throw new Refused('truncated', 'is truncated: it ends in the middle of the report')
  if (!hasReport) throw notAReport()
}

const localName = (name: string): string => name.slice(name.indexOf(':') + 1).toLowerCase()

export const sectionsIn = (section: Section, name: string): Section[] =>
  section.sections.filter((one) => one.name === name)

/** The first at this path, or an empty one. */
export const sectionAt = (section: Section, ...path: string[]): Section =>
  path.reduce((outer, name) => sectionsIn(outer, name)[0] ?? { name, values: {}, sections: [] }, section)
