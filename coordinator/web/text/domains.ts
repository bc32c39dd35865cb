import { checkTitles } from '../../../common/deliverability/checks.ts'
import { essentials, lackingText } from '../../../common/deliverability/gaps.ts'
import type { Domain, DomainCheck, DomainDetail } from '../api/resources.ts'
import type { Mark } from './verdicts.ts'

export const checkMarks: Record<DomainCheck['status'], Mark> = {
  bad: { tone: 'bad', shape: 'cross', word: 'Problem', meaning: 'Confirmed. A warning is open.' },
  suspected: { tone: 'warn', shape: 'half', word: 'Suspected', meaning: 'Seen, but not confirmed.' },
  advice: { tone: 'idle', shape: 'dash', word: 'Advice', meaning: 'Not set up, or no reason to alert.' },
  unknown: { tone: 'idle', shape: 'question', word: 'Could not tell', meaning: '' },
  good: { tone: 'good', shape: 'check', word: 'Good', meaning: '' },
}

export const titlesOf = (checks: Domain['not_checked']): string =>
  checks.map((check) => checkTitles[check]).join(', ')

/** Green only if nothing that receivers expect is missing, and every check could tell. */
export function domainMark(domain: Pick<Domain, 'status' | 'checked_at' | 'lacking' | 'not_checked'>): Mark {
  const { status, checked_at, lacking, not_checked } = domain
  if (isTrouble(domain)) return checkMarks[status]
  const isNew = status === 'unknown' && checked_at === null
  if (isNew) return { tone: 'idle', shape: 'dots', word: 'Not checked yet', meaning: '' }
  const gaps = [
    ...(lacking.length > 0 ? [lackingText(lacking)] : []),
    ...(not_checked.length > 0 ? [`${not_checked.length} not checked`] : []),
  ]
  if (gaps.length === 0) return { ...checkMarks.good, word: 'No problems' }
  return {
    ...(lacking.length > 0 ? checkMarks.suspected : checkMarks.unknown),
    word: gaps.join(' · '),
    meaning: not_checked.length > 0 ? `Not checked: ${titlesOf(not_checked)}.` : '',
  }
}

export const isTrouble = ({ status }: Pick<DomainCheck, 'status'>): boolean =>
  status === 'bad' || status === 'suspected'

export const missingMark: Mark = { tone: 'warn', shape: 'alert', word: 'Missing', meaning: '' }

/** Each is checked twice: by its record, and in a returned message. */
export const authenticationChecks = {
  SPF: { record: 'spf', message: 'message_spf' },
  DKIM: { record: 'dkim', message: 'message_dkim' },
  DMARC: { record: 'dmarc', message: 'message_dmarc' },
} as const
export type Authentication = keyof typeof authenticationChecks
export const authentications = Object.keys(authenticationChecks) as Authentication[]

type Checked = Pick<Domain, 'summary' | 'lacking'>

/** Only a message shows that it works. A record alone is `Published`. */
export function authenticationMark({ summary, lacking }: Checked, which: Authentication): Mark {
  const { record, message } = authenticationChecks[which]
  const statusOf = (name: string) => summary.find(({ check }) => check === name)?.status
  const trouble = (['bad', 'suspected'] as const).find((one) => [record, message].map(statusOf).includes(one))
  if (trouble !== undefined) return checkMarks[trouble]
  if (lacking.includes(record) || lacking.includes(message)) return missingMark
  if (statusOf(message) === 'good')
    return { ...checkMarks.good, word: 'Works', meaning: 'A returned test message passed.' }
  if (statusOf(record) === 'good')
    return {
      ...checkMarks.good,
      word: 'Published',
      meaning: 'The record is valid. No message has shown more.',
    }
  return { ...checkMarks.unknown, word: 'Not checked' }
}

/** What is wrong or missing apart from SPF, DKIM and DMARC, each under the name of its check. */
export function otherProblems({ summary, lacking }: Checked): Mark[] {
  const shown: string[] = Object.values(authenticationChecks).flatMap((both) => Object.values(both))
  return summary
    .filter((one) => !shown.includes(one.check) && (isTrouble(one) || lacking.includes(one.check)))
    .map((one) =>
      isTrouble(one) ? namedMark(one) : { ...missingMark, word: checkTitles[one.check], meaning: 'Missing' },
    )
}

/** Problems, and then what receivers expect and the domain lacks. Each appears once. */
export function checksToFix({ checks, monitors, lacking }: DomainDetail): DomainCheck[] {
  const all = [...checks, ...monitors.flatMap((monitor) => monitor.checks)]
  const firstOfEach = (list: DomainCheck[], keyOf: (check: DomainCheck) => string | undefined) =>
    [...Map.groupBy(list, keyOf).values()].flatMap((same) => same.slice(0, 1))
  // Monitors that send over the same path report the same problem.
  const troubles = firstOfEach(all.filter(isTrouble), ({ check, subject }) => `${check} ${subject}`)
  const missing = all.filter(({ check, status }) => status === 'advice' && lacking.includes(check))
  // A missing record also fails in every returned message.
  return [...troubles, ...firstOfEach(missing, ({ check }) => essentials[check])]
}

/** What is listed neither as a fix nor as not checked. */
export const otherChecks = (checks: readonly DomainCheck[], { lacking }: DomainDetail): DomainCheck[] =>
  checks.filter(({ check, status }) => status === 'good' || (status === 'advice' && !lacking.includes(check)))

/** A status mark labeled with the check's name instead of the status. */
export const namedMark = ({ check, status }: Domain['summary'][number]): Mark => ({
  ...checkMarks[status],
  word: checkTitles[check],
  meaning: checkMarks[status].word,
})

export const observationText: Record<DomainCheck['locations'][number]['status'], string> = {
  good: 'good',
  bad: 'fails',
  absent: 'not set up',
  unknown: 'could not tell',
}
