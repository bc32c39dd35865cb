/** The headings and sentences that the dashboard and `mailscout dmarc` share. */
import { amount, several } from '../../../core/text/numbers.ts'
import { type SenderGroup, senderGroups, sumOf } from './report.ts'

export const groupTexts: Record<SenderGroup, { title: string; about: string }> = {
  own: { title: 'Own senders', about: 'They send for this domain.' },
  unconfirmed: {
    title: 'Unconfirmed senders',
    about: 'Real services that never passed. If one is yours, fix it. Otherwise its mail is forged.',
  },
  forwarded: {
    title: 'Forwarded',
    about: 'Mailboxes and lists that pass your mail on. It survives that only if it is signed with DKIM.',
  },
  forged: {
    title: 'Probably forged',
    about:
      'Nothing shows that these are yours. If you recognize one, add it to SPF or let it sign with DKIM.',
  },
}

/** Rounded down, so that 100 % means all. */
export const shareText = (part: number, whole: number): string =>
  whole === 0 ? '–' : `${Math.floor((1000 * part) / whole) / 10}\u00a0%`

type Figures = {
  policy: string | null
  messages: number
  groups: Record<SenderGroup, { messages: number; failed: number }>
}

const groupWords: Record<SenderGroup, string> = {
  own: 'from your own senders',
  unconfirmed: 'from unconfirmed senders',
  forwarded: 'forwarded',
  forged: 'probably forged',
}

/** What `p=reject` does to the mail of the period, and what follows from that. */
export function rejectionText({ policy, messages, groups }: Figures): { finding: string; advice: string } {
  const failed = sumOf(senderGroups, (group) => groups[group].failed)
  const parts = senderGroups
    .filter((group) => groups[group].failed > 0)
    .map((group) => `${amount(groups[group].failed)} ${groupWords[group]}`)
  const verb = policy === 'reject' ? 'asked receivers to reject' : 'would have rejected'
  const count = `${failed === 0 ? 'none' : amount(failed)} of ${several(messages, 'message')}`
  const finding = `p=reject ${verb} ${count}${failed === 0 ? '' : `: ${parts.join(', ')}`}.`
  const when = policy === 'reject' ? 'Own mail was lost:' : 'Before you publish p=reject,'
  if (groups.own.failed > 0) return { finding, advice: `${when} make sure that your own senders pass.` }
  if (groups.unconfirmed.failed > 0)
    return { finding, advice: 'Check whether the unconfirmed senders are yours.' }
  if (groups.own.messages === 0) return { finding, advice: 'No own sender appears in these reports.' }
  const doubt = failed === 0 ? '' : ' Check that none of the other senders is yours, such as a new server.'
  return { finding, advice: `Your known senders passed.${doubt}` }
}
