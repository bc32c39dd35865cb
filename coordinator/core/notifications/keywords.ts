/**
 * The words with which a message begins. People and their filters rely on them, so none is ever renamed. The
 * manual explains each (scripts/manual/lists/messages).
 */

export const keywords = [
  'DOWN',
  'MAYBE DOWN',
  'UNSTABLE',
  'STILL DOWN',
  'DIAGNOSIS',
  'UP',
  'SLOW',
  'WAS DOWN',
  'CLOSED',
  'UP OR CLOSED',
  'NOT WATCHED',
  'CONFIRMED OK',
  'WARNING',
  'CLEARED',
  'FAILING',
  'DISABLED',
  'TEST',
  'ACKNOWLEDGED',
  'ALREADY ACKNOWLEDGED',
  'NOTHING ACKNOWLEDGED',
  'UNCONFIRMED',
  'BLIND',
  'BLIND OVER',
  'FLEET',
  'FLEET OVER',
  'NOT REACHED',
  'NOT REACHED OVER',
  'MAILSCOUT FAULT',
  'MAILSCOUT FAULT OVER',
  'MAILSCOUT DOWN',
  'MAILSCOUT UP',
  'MAILSCOUT WAS DOWN',
  'PROBE REJECTED',
  'PROBE LISTED',
  'RELAY CAP',
  'SMS LIMIT',
] as const
export type Keyword = (typeof keywords)[number]

/** Of its section in the manual's page alerts/messages. */
export const anchorOfKeyword = (keyword: Keyword): string => keyword.toLowerCase().replaceAll(' ', '-')

/** How the channels with more room than an SMS write these keywords. */
export const spelledOut = {
  BLIND: 'MONITORING OUTAGE',
  'BLIND OVER': 'MONITORING HAS RESUMED',
  FLEET: 'MASS OUTAGE',
  'FLEET OVER': 'MASS OUTAGE OVER',
  FAILING: 'DESTINATION FAILING',
  DISABLED: 'DESTINATION DISABLED',
} as const satisfies Partial<Record<Keyword, string>>

type Abbreviated = keyof typeof spelledOut
export type TitleKeyword = Exclude<Keyword, Abbreviated> | (typeof spelledOut)[Abbreviated]

/** The title of a message on those channels. */
export type Title = TitleKeyword | `${TitleKeyword}: ${string}`

/** The kinds of warning that begin with neither WARNING nor MAILSCOUT FAULT. */
export const warningKeywords = {
  destination_failing: 'FAILING',
  destination_disabled: 'DISABLED',
  probe_rejected: 'PROBE REJECTED',
  probe_listed: 'PROBE LISTED',
  relay_capped: 'RELAY CAP',
  sms_exceeded: 'SMS LIMIT',
} as const satisfies Record<string, Keyword>
