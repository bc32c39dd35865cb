import { checkTitles } from '../../../common/deliverability/checks.ts'
import type { Domain, DomainCheck } from '../api/resources.ts'
import type { Mark } from './verdicts.ts'

export const checkMarks: Record<DomainCheck['status'], Mark> = {
  bad: { tone: 'bad', shape: 'cross', word: 'Problem', meaning: 'Confirmed. A warning is open.' },
  suspected: { tone: 'warn', shape: 'half', word: 'Suspected', meaning: 'Seen, but not confirmed.' },
  advice: { tone: 'idle', shape: 'dash', word: 'Advice', meaning: 'Not set up, or no reason to alert.' },
  unknown: { tone: 'unsure', shape: 'question', word: 'Could not tell', meaning: '' },
  good: { tone: 'good', shape: 'check', word: 'Good', meaning: '' },
}

export function domainMark({ status, checked_at }: Domain): Mark {
  if (status === 'good') return { ...checkMarks.good, word: 'No problems' }
  const isNew = status === 'unknown' && checked_at === null
  return isNew ? { tone: 'idle', shape: 'dots', word: 'Not checked yet', meaning: '' } : checkMarks[status]
}

export const isTrouble = ({ status }: Pick<DomainCheck, 'status'>): boolean =>
  status === 'bad' || status === 'suspected'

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
