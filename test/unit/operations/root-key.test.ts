import { expect, test } from 'vitest'
import {
  type RootKeyProblem,
  type RootKeyRecord,
  rootKeyProblem,
} from '../../../coordinator/core/operations/root-key.ts'

const unused: RootKeyRecord = { current: null, replaced: [], certifying: [], has_enrolled_probes: false }
const inUse = { ...unused, certifying: ['a'], has_enrolled_probes: true }
const replaced = { ...unused, current: 'b', replaced: ['a'] }

test.each<[string, string | null, RootKeyRecord, RootKeyProblem | null]>([
  ['a first start creates one', null, unused, null],
  ['any will do before a probe has enrolled', 'c', unused, null],
  ['the one that certified the probes', 'a', inUse, null],
  ['none, although probes have enrolled', null, inUse, 'missing'],
  ['none, although their certificates have expired', null, { ...inUse, certifying: [] }, 'missing'],
  ['another than the one that certified them', 'c', inUse, 'foreign'],
  ['one that an earlier version created beside a lost one', 'c', { ...inUse, certifying: ['a', 'c'] }, null],
  ['the new one after a replacement', 'b', replaced, null],
  ['the old one after a replacement', 'a', replaced, 'replaced'],
  ['a third one after a replacement', 'c', replaced, 'foreign'],
  ['none after a replacement', null, replaced, 'missing'],
])('the root key at the start: %s', (_, own, record, problem) => {
  expect(rootKeyProblem(own, record)).toBe(problem)
})
