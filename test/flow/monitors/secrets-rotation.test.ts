/** Stored passwords are re-encrypted with a new key, even if the rotation is interrupted. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { rotateSecrets } from '../../../coordinator/flow/monitors/secrets.ts'
import type { Database } from '../../../coordinator/store/db/database.ts'
import { type EncryptedSecret, insertSecret } from '../../../coordinator/store/monitors/secrets.ts'
import { secretKeysOf } from '../../support/coordinator/api.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { newId, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

const before = secretKeysOf('old')()
const both = secretKeysOf('new', 'old')()
const after = secretKeysOf('new')()
const count = 250

let own: TestDatabase
beforeAll(async () => {
  own = await freshDatabase()
  await WatchedMonitor.create(own)
  const [customer] = await own.admin<{ id: string }[]>`select id from customers`
  const customer_id = customer?.id ?? ''
  for (let n = 0; n < count; n++)
    await insertSecret(own.admin, before.encrypt({ customer_id, id: newId() }, `password ${n}`))
})
afterAll(() => own?.drop())

const stored = () => own.admin<EncryptedSecret[]>`select * from secrets order by customer_id, id`
const passwords = Array.from({ length: count }, (_, n) => `password ${n}`)

/** Simulates a process that is killed in its second transaction. */
const killedInSecond = (): Database => {
  let begun = 0
  const begin = (work: never) => {
    begun += 1
    if (begun === 2) throw new Error('killed')
    return own.database.system.begin(work)
  }
  return { ...own.database, system: Object.assign(Object.create(own.database.system), { begin }) }
}

test('a killed rotation resumes where it stopped, and the two keys together decrypt everything meanwhile', async () => {
  await expect(rotateSecrets(killedInSecond(), both)).rejects.toThrow('killed')
  const half = await stored()
  const done = half.filter(({ key_id }) => key_id === both.current)
  expect(done).toHaveLength(100)
  expect(half.map(both.decrypt)).toEqual(passwords)

  expect(await rotateSecrets(own.database, both)).toBe(count - done.length)
  const all = await stored()
  expect(all.map(after.decrypt)).toEqual(passwords)
  expect(all.filter(({ id }) => done.some((one) => one.id === id))).toEqual(done)
  expect(await rotateSecrets(own.database, both)).toBe(0)
})

test('a secret that no key decrypts is left unchanged, and is reported', async () => {
  const all = await stored()
  await expect(rotateSecrets(own.database, before)).rejects.toMatchObject({
    code: 'SECRET_UNREADABLE',
    message: expect.stringContaining(`: ${count}. `),
  })
  expect(await stored()).toEqual(all)
})
