/** A transaction's after-commit actions run in order once it is durable, or not at all. */
import { expect, test } from 'vitest'
import { openStore } from '../../../probe/store.ts'

function storeWithNotes() {
  const { database, ...store } = openStore(':memory:')
  database.exec('CREATE TABLE notes (text TEXT)')
  const write = (text: string) => database.prepare('INSERT INTO notes VALUES (?)').run(text)
  const durable = () =>
    database.isTransaction ? 'open' : database.prepare('SELECT text FROM notes').all().length
  return { store, write, durable }
}

test('actions run after the commit, in order, including those of inner transactions', () => {
  const { store, write, durable } = storeWithNotes()
  const seen: unknown[] = []
  const value = store.transaction((afterCommit) => {
    write('outer')
    afterCommit(() => seen.push(['first', durable()]))
    store.transaction((afterInner) => {
      write('inner')
      afterInner(() => seen.push(['inner', durable()]))
    })
    afterCommit(() => seen.push(['last', durable()]))
    seen.push(['work', durable()])
    return 'value'
  })
  expect(value).toBe('value')
  expect(seen).toEqual([
    ['work', 'open'],
    ['first', 2],
    ['inner', 2],
    ['last', 2],
  ])
})

test('after an error nothing is written and no action runs, then or later', () => {
  const { store, write, durable } = storeWithNotes()
  const ran: string[] = []
  expect(() =>
    store.transaction((afterCommit) => {
      write('lost')
      afterCommit(() => ran.push('lost'))
      throw new Error('no')
    }),
  ).toThrow('no')
  store.transaction((afterCommit) => {
    write('kept')
    afterCommit(() => ran.push('kept'))
  })
  expect(durable()).toBe(1)
  expect(ran).toEqual(['kept'])
})

test('an action may begin a transaction of its own', () => {
  const { store, write, durable } = storeWithNotes()
  store.transaction((afterCommit) => {
    write('first')
    afterCommit(() => store.transaction(() => write('second')))
  })
  expect(durable()).toBe(2)
})

test('only a transaction that need not survive a power failure skips the disk sync', () => {
  const { database, transaction } = openStore(':memory:')
  const level = () => database.prepare('PRAGMA synchronous').get()?.synchronous
  const normal = 1
  const full = 2
  const seen: unknown[] = [level()]
  transaction(() => seen.push(level()))
  transaction((afterCommit) => {
    seen.push(level())
    afterCommit(() => seen.push(level()))
  }, 'process')
  expect(seen).toEqual([full, full, normal, full])
  const fail = () => {
    throw new Error('no')
  }
  expect(() => transaction(fail, 'process')).toThrow('no')
  expect(level()).toBe(full)
})
