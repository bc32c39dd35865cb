/**
 * The SMS for every keyword, cause and warning. `REWRITE=1 npx vitest run every-sms` writes the current ones
 * into testdata/every-sms.txt. Read the diff as a recipient would.
 */
import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { warningKinds } from '../../../coordinator/core/warnings/kinds.ts'
import { checkout } from '../../support/checkout.ts'
import { causeSamples, keywordSamples } from '../../support/sms/alerts.ts'
import { asksToAcknowledge, link, type Sample, sentText } from '../../support/sms/scene.ts'
import { warningSamples } from '../../support/sms/warnings.ts'

const file = join(import.meta.dirname, 'testdata/every-sms.txt')

const textsOf = ([, alert]: Sample): string[] => [
  ...(asksToAcknowledge(alert) ? [sentText(alert, link)] : []),
  sentText(alert),
]

const section = (title: string, samples: Sample[]): string[] => [
  `# ${title}`,
  ...[...Map.groupBy(samples, ([label]) => label)].map(([label, same]) =>
    [`## ${label}`, ...same.flatMap(textsOf)].join('\n'),
  ),
]

const transcript = `${[
  'Every SMS, as the gateway gets it. One that can have a link is shown with it, and then without.',
  ...section('Keywords', keywordSamples),
  ...section('Causes', causeSamples),
  ...section('Warnings', warningSamples),
].join('\n\n')}\n`

test('every SMS reads as in the transcript', () => {
  if (process.env.REWRITE === '1') writeFileSync(file, transcript)
  expect(transcript).toBe(readFileSync(file, 'utf8'))
  expect([...new Set(warningSamples.map(([kind]) => kind))]).toEqual(warningKinds)
})

test('with a 25-character domain and a link, every outage names both, and how many locations agree', () => {
  const texts = causeSamples.flatMap(([, alert]) => (alert.type === 'down' ? sentText(alert, link) : []))
  const whole = /^DOWN Mail \(northwind-traders\.example\): .*2 of 3 locations.*\. Ack Code K7QX https:\S+$/
  expect(texts.filter((text) => !whole.test(text))).toEqual([])
})

test("the manual's examples are from the transcript", () => {
  const example =
    /^(?:DOWN|UP|STILL DOWN|MAYBE DOWN|UNCONFIRMED|WARNING|CLEARED|TEST|(?:NOTHING )?ACKNOWLEDGED:?|MAILSCOUT [A-Z]+) [^-\s].*$/gm
  const examples = globSync(['README.md', 'docs/**/*.md'], { cwd: checkout })
    .flatMap(
      (page) => readFileSync(join(checkout, page), 'utf8').match(/^```.*?^```|(?<=^> `)[^`]+(?=`$)/gms) ?? [],
    )
    .flatMap((block) => block.match(example) ?? [])
  expect(examples.length).toBeGreaterThan(5)
  expect(examples.filter((text) => !transcript.includes(`\n${text}\n`))).toEqual([])
})
