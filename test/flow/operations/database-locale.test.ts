import { expect, onTestFinished, test } from 'vitest'
import { examineDatabase } from '../../../coordinator/store/db/examine.ts'
import { emptyDatabase } from '../../support/database/database.ts'

test.each([
  ['', true],
  ["locale_provider libc locale 'C'", false],
])('the doctor finds whether a database made with "%s" knows Unicode', async (options, knows_unicode) => {
  const { admin, drop } = await emptyDatabase('template0', options)
  onTestFinished(drop)
  expect(await admin.begin(examineDatabase)).toMatchObject({ knows_unicode })
})
