/** How the reporter posts. Only loopback is reached: for other addresses, curl is a stub. */
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { CountingReporter } from '../../../support/responder/counting-reporter.ts'
import { FakeReporter, token } from '../../../support/responder/fake-reporter.ts'

async function withCoordinator(status: number, body = '') {
  const requests: object[] = []
  const server = createServer(async (request, response) => {
    requests.push({ url: request.url, ...request.headers, body: await text(request) })
    response.writeHead(status, { location: '/elsewhere' }).end(body)
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => void server.close())
  const reporter = new FakeReporter('postfix')
  const { port } = server.address() as AddressInfo
  reporter.configure({ url: `http://scout.example:${port}/v1/server-reports` })
  reporter.tool('getent', 'echo 127.0.0.1 STREAM')
  reporter.tool('df', '')
  return { reporter, requests }
}

test('it posts what --print shows, and to the last known address when DNS fails', async () => {
  const { reporter, requests } = await withCoordinator(204)
  expect(await reporter.run()).toEqual({ status: 0, stdout: '', stderr: '' })
  reporter.tool('getent', 'exit 2')
  expect((await reporter.run()).status).toBe(0)
  const request = {
    url: '/v1/server-reports',
    host: expect.stringMatching(/^scout.example:/),
    authorization: `Bearer ${token}`,
    'content-type': 'application/json',
    body: (await reporter.run('--print')).stdout,
  }
  expect(requests).toMatchObject([request, request])
  expect((await reporter.run('--status')).stdout).toMatch(/^ok .* accepted a report 0 s ago/)
})

test.each([
  [307, /^mailscout-reporter: the coordinator answered 307: a redirect to http:\S+\/elsewhere\n$/],
  [502, /^mailscout-reporter: the coordinator answered 502: go\?\[2J away\n$/],
])('it follows no redirect, and logs a %i as plain text', async (status, line) => {
  const { reporter, requests } = await withCoordinator(status, 'go\u001b[2J\naway')
  const stderr = expect.stringMatching(line)
  expect(await reporter.run()).toEqual({ status: 1, stdout: '', stderr })
  expect(requests).toHaveLength(1)
  expect(await reporter.run('--status')).toMatchObject({
    status: 1,
    stdout: expect.stringContaining(`${status}`),
  })
})

test('without TLS only private addresses are used, and the token is in no command line', async () => {
  const reporter = new FakeReporter('postfix')
  const [words, settings] = [reporter.at('words'), reporter.at('settings')]
  reporter.tool('curl', `echo "$*" >${words}; cat <&3 >${settings}; echo @result 204 10.0.0.1`)
  reporter.configure({ url: 'http://010.0.0.1/v1/server-reports' })
  expect((await reporter.run()).stderr).toMatch(/not a private address, so reports need an https URL/)
  expect(existsSync(words)).toBe(false)

  reporter.configure({ url: 'http://scout.example/v1/server-reports' })
  reporter.answer('getent', ['192.0.2.1', '172.32.0.1', '10.0.0.1', '2001:db8::1', 'fd00::1'])
  expect((await reporter.run()).status).toBe(0)
  expect(readFileSync(settings, 'utf8')).toContain('resolve = "scout.example:80:10.0.0.1,[fd00::1]"')
  expect(readFileSync(words, 'utf8')).not.toContain(token)
})

test('a coordinator that refuses the counts, as 0.6.0 does, gets the rest of the report', async () => {
  const reporter = new CountingReporter('postfix')
  const posted = reporter.at('posted')
  reporter.tool('df', '')
  reporter.tool(
    'curl',
    `cat >${posted}; grep -q traffic ${posted} && code=400; echo @result \${code-204} ::1`,
  )
  reporter.log.send()
  reporter.flush()
  const { traffic: _, ...rest } = await reporter.report()
  expect(await reporter.run()).toMatchObject({
    status: 0,
    stderr: expect.stringContaining('without the counts'),
  })
  expect(JSON.parse(readFileSync(posted, 'utf8'))).toEqual(rest)
})
