import { expect, test } from 'vitest'
import { isOlderVersion, isPreviousRelease, isTooOld, oldestVersion } from '../../../common/wire/versions.ts'
import { version } from '../../../coordinator/helpers/version.ts'
import { releases } from '../../support/released.ts'

test('the oldest version that works is the release before this one', () => {
  const earlier = Object.keys(releases).filter((one) => isOlderVersion(`${one}.99`, version))
  expect(oldestVersion).toBe(`${earlier.at(-1)}.0`)
})

test.each([
  ['0.1.0', true, false],
  ['0.8.12', true, false],
  ['0.9.0', false, true],
  ['0.9.12', false, true],
  ['0.10.0-rc.1', false, false],
  ['0.11.0', false, false],
  ['dev', false, false],
  [null, false, false],
])('version %s is too old: %s, and the previous release: %s', (other, tooOld, previous) => {
  expect([isTooOld(other), isPreviousRelease(other)]).toEqual([tooOld, previous])
})
