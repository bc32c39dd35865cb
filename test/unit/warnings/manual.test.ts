import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { subjectOf, warningKinds } from '../../../coordinator/core/warnings/kinds.ts'

test('the table in the manual has every kind of warning, with its subject', () => {
  const manual = readFileSync(new URL('../../../docs/reference/warnings.md', import.meta.url), 'utf8')
  const listed = [...manual.matchAll(/^\|`(\w+)`\|(\w+)\|/gm)].map(
    ([, kind, subject]) => `${kind} ${subject}`,
  )
  expect(listed.toSorted()).toEqual(warningKinds.map((kind) => `${kind} ${subjectOf(kind)}`).toSorted())
})
