/** Each line of the log is counted once, whatever happens between two runs. */
import { appendFileSync, existsSync, readFileSync, rmSync, statSync, truncateSync } from 'node:fs'
import { expect, test } from 'vitest'
import { CountingReporter, dayS, totalOf } from '../../../support/responder/counting-reporter.ts'

/** One delivery has been counted. The clock stands still, so all lines have the same time. */
async function started() {
  const server = new CountingReporter('exim')
  server.log.send()
  await server.count()
  return server
}

async function outcomeOf(server: CountingReporter): Promise<string> {
  const traffic = await server.count()
  return `${totalOf(traffic, 'delivered')}${traffic.is_partial ? ', partial' : ''}`
}

test('rotation of each kind, also twice between two runs', async () => {
  const server = await started()
  let sent = 1
  for (const scripts of [
    ['mv $0 $0.1'],
    ['mv $0.1 $0.2; cp $0 $0.1; : >$0'],
    ['rm $0.*; mv $0 $0.1; gzip -c $0.1 | head -c 30 >$0.1.gz'],
    ['rm $0.*; mv $0 $0.2; gzip $0.2', 'mv $0 $0.1'],
  ]) {
    for (const script of scripts) {
      server.log.send()
      server.rotate(script)
    }
    server.log.send()
    sent += scripts.length + 1
    expect(await outcomeOf(server), scripts.join()).toBe(`${sent}`)
  }
})

test('a log with the date in its name', async () => {
  const server = await started()
  server.configure({ exim_log: `${server.logFile}-%D.txt` })
  for (const name of [1, server.log.nowS]) {
    server.log.send()
    server.rotate(`mv $0 $0-${name}.txt`)
  }
  expect(await outcomeOf(server)).toBe('3')
})

test('a half-written line waits, also as the first of a file', async () => {
  const server = await started()
  server.rotate('mv $0 $0.1')
  server.log.attempt('1vAbCd-000009-00', { to: 'zélda\0@x.example' })
  const line = server.log.take()
  appendFileSync(server.logFile, line.slice(0, -5))
  expect(await outcomeOf(server)).toBe('1')
  appendFileSync(server.logFile, line.slice(-5))
  expect(await outcomeOf(server)).toBe('2')
})

test('--print, runs that cannot save or post, and runs that overlap', async () => {
  const server = await started()
  const before = readFileSync(server.stateFile, 'utf8')
  server.log.send()
  server.flush()
  await server.report()
  server.tool('mv', 'exit 1')
  expect(await outcomeOf(server)).toBe('2')
  expect(readFileSync(server.stateFile, 'utf8')).toBe(before)
  rmSync(server.at('tools/mv'))
  server.configure({ url: 'http://unresolved.example/' })
  expect(await Promise.all([server.run(), server.run()])).toMatchObject([{ status: 1 }, { status: 1 }])
  server.configure({ url: 'http://127.0.0.1/' })
  expect(await outcomeOf(server)).toBe('2')
  expect(statSync(server.stateFile).mode & 0o777).toBe(0o600)
})

test('a step of the clock loses neither lines nor history', async () => {
  const server = await started()
  server.log.nowS -= 400 * dayS
  server.log.send({ login: 'zelda', recipients: 500 })
  expect(await outcomeOf(server)).toBe('501')
  server.log.nowS += 400 * dayS
  server.log.send({ login: 'zelda', recipients: 600 })
  expect(await server.count()).toMatchObject({ providers: [{ delivered: 600 }], surges: [] })
})

test('a lost file, too much log and a damaged state are each admitted for a day', async () => {
  const server = await started()
  const { log } = server
  const mishaps = [
    () => server.rotate('rm $0'),
    () => {
      server.rotate(`sed -i 's/^new_bytes_max=.*/new_bytes_max=500/' ${server.at('program')}`)
      for (let line = 0; line < 20; line++) log.exim('Start queue run')
    },
    () => truncateSync(server.stateFile, 100),
  ]
  for (const mishap of mishaps) {
    log.nowS += 2 * dayS
    mishap()
    log.send()
    expect(await outcomeOf(server)).toBe('1, partial')
  }
  log.nowS += 2 * dayS
  expect(await outcomeOf(server)).toBe('0')
})

test('the journal by its cursor, and a change to a file with the same lines', async () => {
  const server = new CountingReporter('postfix')
  const { log } = server
  rmSync(server.logFile)
  const journal = server.at('journal')
  server.tool(
    'journalctl',
    `from=1; for word; do case $word in line=*) from=\${word#*=} ;; esac; done
    tail -n +$from ${journal}; echo "-- cursor: line=$(wc -l <${journal})"`,
  )
  for (const expected of ['1', '2']) {
    log.attempt('A1')
    appendFileSync(journal, log.take().replace(/^\S+/, `${log.nowS}.000001`))
    expect(await outcomeOf(server)).toBe(expected)
  }
  expect(existsSync(server.logFile)).toBe(false)
  log.attempt('A1')
  log.nowS += 60
  log.attempt('A2')
  expect(await outcomeOf(server)).toBe('3')
})
