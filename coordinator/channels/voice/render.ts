/** Renders the speech of a call as TwiML. */
import { detailLabels } from '../../core/notifications/detail-labels.ts'
import type { Detail } from '../../core/notifications/message.ts'
import { shortTitleOf } from '../../core/notifications/sms/alert-text.ts'
import { cutTo } from '../../core/text/tidy.ts'
import type { OutgoingMessage } from '../channel.ts'

export const acknowledgeKey = '1'

/** A listener cannot skim, so the other details are left to the written channels. */
const spokenLabels = [
  detailLabels.customer,
  detailLabels.unacknowledged,
  detailLabels.status,
  detailLabels.warning,
  detailLabels.monitors,
  detailLabels.still_down,
  detailLabels.also_down,
  detailLabels.cause,
  detailLabels.failing_from,
  detailLabels.acknowledged,
  detailLabels.advice,
]
const sentenceLengthMax = 200
/** Twilio accepts 4,000 characters of TwiML, which must hold the text twice, its markup and a URL. */
const readingLengthMax = 1400

const spellingAlphabet = (
  'Alpha Bravo Charlie Delta Echo Foxtrot Golf Hotel India Juliet Kilo Lima Mike November Oscar Papa ' +
  'Quebec Romeo Sierra Tango Uniform Victor Whiskey X-ray Yankee Zulu'
).split(' ')

const entities: Record<string, string> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' }
/** XML cannot represent control characters, U+FFFE or U+FFFF. */
const escapeXml = (text: string): string =>
  text.replace(/[&<>"\p{Cc}\ufffe\uffff]/gu, (character) => entities[character] ?? ' ')

const say = (xml: string): string => `<Say voice="Polly.Joanna"><prosody rate="slow">${xml}</prosody></Say>`
const pause = '<Pause length="1"/>'
const response = (xml: string): string => `<Response>${xml}</Response>`

const prompt = say(`Press ${acknowledgeKey} to acknowledge.`)
const gather = (keyUrl: string, xml: string): string =>
  `<Gather numDigits="1" timeout="10" action="${escapeXml(keyUrl)}">${xml}</Gather>` +
  say('The alert has not been acknowledged. Goodbye.')

type Spoken = Pick<OutgoingMessage, 'alert' | 'message'>

/** The text is spoken twice. `keyUrl` receives the key press, or is null with nothing to acknowledge. */
export function twimlOf(outgoing: Spoken, keyUrl: string | null): string {
  const reading = say(readingOf(outgoing)) + (keyUrl === null ? '' : prompt)
  const twice = pause + reading + pause + reading
  return response(keyUrl === null ? twice : gather(keyUrl, twice))
}

export const afterKey = {
  acknowledged: () => response(say('Acknowledged. Goodbye.')),
  needless: () => response(say('This alert no longer needs your acknowledgement. Goodbye.')),
  otherKey: (keyUrl: string) => response(gather(keyUrl, prompt)),
}

/** A server's response is unintelligible on the phone, so the short form of an SMS replaces these. */
const explainingLabels = [detailLabels.cause, detailLabels.warning]

function readingOf({ alert, message }: Spoken): string {
  const { title, why } = shortTitleOf(alert) ?? { title: message.title, why: null }
  const details = message.details.map(
    ([label, value]): Detail => [label, why !== null && explainingLabels.includes(label) ? why : value],
  )
  // Speech engines spell out uppercase words.
  const headline = title.replace(/^[A-Z ]+/, (text) => text.toLowerCase())
  const facts = details.filter(([label]) => spokenLabels.includes(label)).map(sentenceOf)
  const opening = alert.type === 'drill' ? 'Test. This is Mailscout' : 'This is Mailscout'
  const sentences = [opening, headline, ...facts].map((text) => escapeXml(cutTo(text, sentenceLengthMax)))
  const code = details.find(([label]) => label === detailLabels.code)?.[1]
  const ending = code === undefined ? [] : [`The code is: ${[...code].map(spell).join(', ')}`]
  return fitting([...sentences, ...ending])
    .map((text) => text.replace(/\.?$/, '.'))
    .join(' ')
}

/** Short location names such as `us` are spelled out, not read as words. */
function sentenceOf([label, value]: Detail): string {
  const letters = (name: string) => [...name.toUpperCase()].join(' ')
  return `${label}: ${label === detailLabels.failing_from ? value.replace(/\b[a-z]{2}\b/g, letters) : value}`
}

const spell = (character: string): string =>
  spellingAlphabet.find((word) => word[0] === character) ?? character

/** Drops the longest sentences until the text fits. Escaping can make a sentence six times as long. */
function fitting(sentences: string[]): string[] {
  if (sentences.join('. ').length < readingLengthMax) return sentences
  const longest = Math.max(...sentences.map(({ length }) => length))
  return fitting(sentences.filter(({ length }) => length < longest))
}
