import { expect, test } from 'vitest'
import { answerOf } from '../../../probe/runner/ask-mx.ts'

type Given = Parameters<typeof answerOf>

test.each<[Given[0]['outcome'], string | undefined, Given[1], boolean]>([
  ['deferred', '451 4.3.0 Temporary lookup failure', 'open', true],
  ['refused', '550 5.1.1 No such user', 'open', true],
  ['unreachable', undefined, 'open', true],
  ['blocked', '451 4.7.1 Try again later', 'open', true],
  ['ok', '250 Ok', 'open', false],
  // These may concern only the probe.
  ['unreachable', undefined, 'unknown', false],
  ['blocked', '450 4.2.0 Greylisted', 'open', false],
  ['blocked', '554 5.7.1 Client host blocked', 'open', false],
])('%s, %s, with port 25 %s: evidence is %s', (outcome, server_words, port25, isEvidence) => {
  const detail = { mx: 'mx.example', ...(server_words && { server_words }) }
  expect(answerOf({ outcome, detail }, port25)).toEqual(isEvidence ? { outcome, ...detail } : undefined)
})
