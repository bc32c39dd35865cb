/** What holds for every SMS, whatever its names, scripts and responses. */

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Alert } from '../../../coordinator/core/notifications/alert.ts'
import { septets, toGsm7 } from '../../../coordinator/core/notifications/sms/gsm7.ts'
import { tidy } from '../../../coordinator/core/text/tidy.ts'
import { causeSamples, keywordSamples } from '../../support/sms/alerts.ts'
import { asksToAcknowledge, link, sentText } from '../../support/sms/scene.ts'
import { warningSamples } from '../../support/sms/warnings.ts'
import { byLevel } from '../../support/thorough.ts'

const alerts = [...keywordSamples, ...causeSamples, ...warningSamples].map(([, alert]) => alert)

const phrase = (maxLength: number, ...words: string[]) =>
  fc.array(fc.constantFrom(...words), { minLength: 1, maxLength, size: 'max' }).map((all) => all.join(' '))

const latin = ['Mail', 'Rechenzentrum', 'Zürich', 'Łódź', '[EU]', '€uro', '02', 'mx7.host-name.example']
const others = ['Почта', '北京办公室', 'דואר', 'ईमेल', '👩‍💻']
const name = (words: number) => fc.oneof(phrase(words, ...latin), phrase(words, ...latin, ...others))
const response = phrase(
  40,
  '550',
  '5.7.133',
  '4Xk9Zq1cB7z9sWd',
  'relay7.mail.example',
  '[2001:db8::25]:10024',
  'unavailable',
  'refuses',
  '{scanner}',
  'отказано',
)
const anyText = (maxLength: number) => fc.string({ unit: 'binary', maxLength, size: 'max' })

const draw = (text: fc.Arbitrary<string>, quote: fc.Arbitrary<string>, links: fc.Arbitrary<string>) =>
  fc.record({
    alert: fc.constantFrom(...alerts),
    name: text,
    customer: fc.option(text),
    domain: fc.constantFrom('a.example', 'northwind-traders.example', 'xn--80a1acny.example'),
    regions: fc.array(text, { minLength: 1, maxLength: 12 }),
    quote,
    url: fc.option(links),
    isLater: fc.boolean(),
    isRepeat: fc.boolean(),
  })
type Drawn = ReturnType<typeof draw> extends fc.Arbitrary<infer T> ? T : never

/** A message ignores the fields that its type does not have. */
function render({ alert, name, customer, domain, regions, quote, url, isLater, isRepeat }: Drawn): string {
  const varied = {
    ...alert,
    ...{ monitor_name: name, name, place: name, owner: name, host: name, domain, failing_regions: regions },
    ...(customer !== null && { customer: { id: 'c1', name: customer } }),
    ...('brief' in alert && alert.brief && { brief: { ...alert.brief, quote } }),
    ...(isLater && { unacknowledged_ms: 13 * 3_660_000 }),
  }
  return sentText(varied as Alert, asksToAcknowledge(alert) ? url : null, isRepeat)
}

test('no extra segment, and the keyword, the cause and the code are always there', async () => {
  const links = fc.integer({ min: 1, max: 150 }).map((n) => `https://${'s'.repeat(n)}/~m/a/k3J9wQ2vXb7R0`)
  const drawn = draw(fc.oneof(name(20), anyText(120)), fc.oneof(response, anyText(400)), links)
  const property = fc.property(drawn, (one) => {
    const { alert, name, customer, url, isRepeat } = one
    const text = render(one)
    const usual = sentText(alert)
    const needsUnicode = toGsm7(tidy(name + (customer ?? ''))) === null
    if (needsUnicode && septets(text) === null) expect(text.length).toBeLessThanOrEqual(3 * 67)
    else expect(septets(text)).toBeLessThanOrEqual(160)
    expect(text.isWellFormed()).toBe(true)
    const keyword = /^[A-Z]+( [A-Z]+\b)*/.exec(usual)?.[0] ?? ''
    const isDrill = alert.type === 'drill' || (alert.type === 'reply_answer' && alert.is_drill)
    const start = isRepeat && !isDrill ? `(repeat) ${keyword}` : keyword
    expect(text.slice(0, start.length)).toBe(start)
    expect(text.replace(` ${url}`, '').endsWith(/\. (Ack )?Code K7QX$|$/.exec(usual)?.[0] ?? '')).toBe(true)
    const forms = ('brief' in alert && alert.brief?.forms) || []
    expect(forms.some((form) => text.includes(form))).toBe(forms.some((form) => usual.includes(form)))
  })
  await fc.assert(property, { numRuns: byLevel({ gate: 200, all: 600 }) })
})

/** A host, code or queue ID is one word. */
const wordsOf = (text: string): string[] =>
  text.match(/[\p{L}\p{M}\d]+(?:(?:[-.'@/]|::?|\]:)[\p{L}\p{M}\d]+)*/gu) ?? []

test('no word, host, code or queue ID is cut, and an ordinary name keeps the link', async () => {
  // Each message with the most room and with little, so that all of our wordings appear.
  const ours = alerts.flatMap((alert) => [
    JSON.stringify(alert),
    sentText(alert),
    sentText(alert, link),
    sentText({ ...alert, monitor_name: 'M', domain: null } as Alert),
  ])
  const known = new Set(wordsOf(`${ours.join(' ')} repeat some monitor allowed customer's почта.example`))
  const property = fc.property(draw(name(3), response, fc.constant(link)), (one) => {
    const { alert, name, customer, domain, regions, quote, url } = one
    const text = render(one)
    const given = wordsOf([name, customer, domain, ...regions, quote].join(' '))
    const whole = new Set(given.flatMap((word) => [word, toGsm7(word)]))
    // Only a name may lose letters.
    const isName = (word: string) => /^(Rec|Zür)\w*'\w+$/.test(word)
    const strange = wordsOf(text).filter((word) => !known.has(word) && !whole.has(word) && !isName(word))
    expect(strange.filter((word) => !/^\d\d?$/.test(word))).toEqual([])
    const isOrdinary = alert.type === 'down' && name.length < 8 && !one.isLater
    if (isOrdinary && url !== null) expect(text.endsWith(` ${url}`)).toBe(true)
  })
  await fc.assert(property, { numRuns: byLevel({ gate: 300, all: 1000 }) })
})
