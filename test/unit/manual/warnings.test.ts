import { expect, test } from 'vitest'
import { warningKeywords } from '../../../coordinator/core/notifications/keywords.ts'
import { keywordKinds, warningKinds } from '../../../coordinator/core/warnings/kinds.ts'
import { render } from '../../../scripts/manual/lists/warnings/kinds.ts'

test('each kind of warning has one heading that the dashboard can link to', () => {
  const anchors = [...render().matchAll(/^### <a id="(\w+)">/gm)].map(([, kind]) => kind)
  expect(anchors.toSorted()).toEqual(warningKinds.toSorted())
})

test('the kinds with a wording of their own are those with a keyword', () =>
  expect(Object.keys(warningKeywords).toSorted()).toEqual(keywordKinds.toSorted()))
