/** Shortened names must still let a recipient with several monitors tell them apart at a glance. */

import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Alert, NotificationFacts } from '../../../coordinator/core/notifications/alert.ts'
import { smsText } from '../../../coordinator/core/notifications/sms/alert-text.ts'
import { contractionsOf, remnantsOf } from '../../../coordinator/core/notifications/sms/short-name.ts'

describe('a shortened name', () => {
  test.each([
    ['Acme head office Melbourne', 26, 'Acme head office Melbourne'],
    ['Acme head office Melbourne', 24, "Acme head office Melb'ne"],
    ['Acme head office Melbourne', 18, 'Acme ... Melbourne'],
    ['Northwind Traders GmbH - Exchange Online 02', 34, "Nor'd Tra's GmbH - Exc'e Onl'e 02"],
    ['x'.repeat(120), 16, "xxxxxxxxxxx'xx"],
    ['東京本社メールサーバー第二', 8, "東京本社メ'第二"],
    ['a b c d e f g h i j k l m n o p', 12, 'a b ... o p'],
  ])('%s in %i characters', (name, room, expected) => {
    const forms = [...contractionsOf(name), ...remnantsOf(name)]
    expect(forms.find(({ length }) => length <= room)).toBe(expected)
  })
})

describe('two names that differ', async () => {
  const word = (...text: string[]) => fc.constantFrom(...text)
  const realistic = fc
    .tuple(
      word(
        'Acme',
        'Northwind Traders GmbH',
        'Contoso Manufacturing Australia',
        'Stadtwerke Musterstadt',
        'Example & Sons Pty Ltd',
      ),
      word(' ', ' – ', ': ', ' / '),
      word('head office', 'Hauptsitz', 'warehouse', 'branch office', 'Rechenzentrum', 'customer support'),
      word(
        ' Melbourne',
        ' Sydney',
        ' Frankfurt',
        ' Frankenthal',
        ' Newcastle',
        ' Newcastle East',
        ' Nord',
        ' Nordost',
        '',
      ),
      word(
        ' Exchange',
        ' Exchange Online',
        ' Postfix',
        ' mail gateway',
        ' Produktion',
        ' Produktivsystem',
        ' primary',
        ' secondary',
        '',
      ),
      word(' 1', ' 2', ' 01', ' 02', ' 12', ' (old)', ' (new)', ''),
    )
    .map((parts) => parts.join(''))

  const facts = {
    code: 'K7QX',
    since_ms: 0,
    failing_regions: ['eu', 'us', 'ap'],
    passing_regions: [],
    location_count: 3,
    cause: 'mail rejected',
    brief: {
      forms: ['mail rejected'],
      quote: `550 5.1.1 ${'The account that you tried to reach does not exist. '.repeat(3)}`,
    },
  }
  const names = [...new Set(await fc.sample(realistic, { seed: 7, numRuns: 400 }))]

  test.each<[string, (facts: NotificationFacts) => Alert]>([
    ['DOWN', (told) => ({ ...told, type: 'down' })],
    ['UNSTABLE', (told) => ({ ...told, type: 'down', flapping: true, up_from_ms: 0 })],
    ['MAYBE DOWN', (told) => ({ ...told, type: 'maybe_down' })],
    ['UNCONFIRMED', (told) => ({ ...told, type: 'unconfirmed' })],
    ['NOT WATCHED', (told) => ({ ...told, type: 'not_watched', others: 12 })],
    ['UP', (told) => ({ ...told, type: 'resolved', resolved_ms: 1 })],
  ])('stay different in %s, with any server response and with a link', (_, alertOf) => {
    for (const linkRoom of [0, 51]) {
      const texts = new Set(
        names.map((monitor_name) => smsText(alertOf({ ...facts, monitor_name, flapping: false }), linkRoom)),
      )
      expect(texts.size).toBe(names.length)
    }
  })
})
