/**
 * The status tables in docs/internals/evaluation.md list exactly the transitions that the evaluation
 * makes in the transcripts and in hundreds of random histories.
 */

import { globSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { drawHistory, playHistory } from '../support/evaluation/histories.ts'
import type { Change } from '../support/evaluation/story.ts'
import { playTranscript } from '../support/evaluation/transcript.ts'
import { byLevel, isThorough } from '../support/thorough.ts'
import { parseTranscripts } from '../support/transcript.ts'

/** Transitions rarer than one in a hundred histories have their own transcript: testdata/rare-steps.txt. */
const historyCount = byLevel({ gate: 100, all: 600 })

const stepOf = ({ from, to, reason }: Change): string =>
  from === to ? `${to} stands: ${reason}` : `${from} → ${to}: ${reason}`

const notification = readFileSync(join(import.meta.dirname, '../../docs/internals/evaluation.md'), 'utf8')
const text = (cell: string): string[] => cell.replaceAll('`', '').split(', ')
const turns = [...notification.matchAll(/^\| ([`\w, ]+) \| ([\w, ]+) \| `(\w+)` \| .+ \|$/gm)].flatMap(
  ([, to = '', from = '', reason = '']) =>
    text(to).flatMap((one) => text(from).map((other) => `${other} → ${one}: ${reason}`)),
)
const status = [...notification.matchAll(/^\| ((?:`\w+`(?:, )?)+) \| `(\w+)` \| .+ \|$/gm)].flatMap(
  ([, to = '', reason = '']) => text(to).map((one) => `${one} stands: ${reason}`),
)
const listed = [...turns, ...status]

function shown(): Set<string> {
  const transcripts = globSync(join(import.meta.dirname, 'testdata/*.txt')).flatMap((path) =>
    parseTranscripts(basename(path), readFileSync(path, 'utf8')),
  )
  const histories = Array.from({ length: historyCount }, (_, seed) => playHistory(drawHistory(seed)).changes)
  return new Set(
    [...transcripts.map((transcript) => playTranscript(transcript).changes), ...histories].flat().map(stepOf),
  )
}

describe('the tables of status changes', () => {
  const seen = shown()

  test('are found, and have no duplicates', () => {
    expect(turns.length).toBeGreaterThan(40)
    expect(status.length).toBeGreaterThan(8)
    expect(listed).toEqual([...new Set(listed)])
  })

  test('list every transition that occurs', () => {
    expect([...seen].filter((step) => !listed.includes(step))).toEqual([])
  })

  if (isThorough)
    test('list no transition that never occurs', () => {
      expect(listed.filter((step) => !seen.has(step))).toEqual([])
    })
})
