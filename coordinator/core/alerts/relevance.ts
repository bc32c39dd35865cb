/** Whether a queued notification still matters when its turn comes. */
import type { PageKind } from './alert.ts'
import { type ChannelKind, isSystem } from './channels.ts'

/** What the store knows when a notification is claimed. "Heard" includes "may have heard". */
export type Circumstances = {
  resolved: boolean
  acknowledged: boolean
  /** The monitoring outage that the incident began still lasts. It may outlast the incident. */
  blind: boolean
  /** The destination has heard of the trouble that this follows up. */
  trouble_heard: boolean
  /** It has heard of a later outage of the monitor, and will get the recovery of that one. */
  newer_heard: boolean
  /** It is being sent an alert about a later outage right now. */
  newer_sending: boolean
}

export type Relevance = {
  /** Nobody needs it any more. */
  outdated: boolean
  /** Another notification that is being sent decides whether this one is outdated. */
  premature: boolean
  /** The trouble lasts and nobody has acknowledged it: worth retrying for that long. */
  awaited: boolean
}

/** The alert that each follow-up refers to. */
export const troubleBefore: Partial<Record<PageKind, readonly PageKind[]>> = {
  acknowledged: ['down', 'unconfirmed'],
  resolved: ['down'],
  unconfirmed_resolved: ['unconfirmed'],
  blind_resolved: ['blind'],
  warning_cleared: ['warning'],
}

type Queued = { kind: PageKind; channel: ChannelKind; recipient: string; doubts: number }

export function relevanceOf(page: Queued, known: Circumstances): Relevance {
  const relevance = forPerson(page, known)
  return isSystem(page.channel) ? { ...relevance, outdated: false, premature: false } : relevance
}

function forPerson({ kind, recipient, doubts }: Queued, known: Circumstances): Relevance {
  const plain = { outdated: false, premature: false, awaited: false }
  if (kind === 'blind') return { ...plain, outdated: !known.blind, awaited: known.blind }
  if (kind === 'reminder') return { ...plain, outdated: known.resolved }
  if (troubleBefore[kind] !== undefined)
    return { ...plain, outdated: !known.trouble_heard || known.newer_heard, premature: known.newer_sending }
  if (kind !== 'down' && kind !== 'unconfirmed') return plain
  // An acknowledgement does not stop the message that tells a customer that their mail is not watched.
  const isAnswered = known.acknowledged && (kind === 'down' || recipient === 'operator')
  // One that may have arrived is sent in spite of an acknowledgement: its recipient may know of it already.
  const outdated = known.resolved || (isAnswered && doubts === 0)
  return { ...plain, outdated, awaited: !known.resolved && !isAnswered }
}
