/** install.sh with --reporter, on a fake server with cron. */
import { existsSync, mkdirSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, expect, test } from 'vitest'
import {
  configFile,
  everything,
  installed,
  read,
  script,
  server,
  tool,
  useFakeServer,
  write,
} from '../../../support/responder/fake-server.ts'

const token = 'the-token-of-this-reporter'
const flag = ['--reporter', `https://127.0.0.1/v1/server-reports#${token}`]
const settingsFile = 'etc/mailscout/reporter.conf'
const reporterFiles = () => Object.keys(everything()).filter((name) => name.includes('reporter'))
const answerWith = (code: number) => tool('curl', `cat >/dev/null; echo @result ${code} 127.0.0.1`)

useFakeServer()
beforeEach(() => {
  mkdirSync(join(server, 'etc/cron.d'))
  for (const name of ['postqueue', 'journalctl']) tool(name, '')
  answerWith(204)
})
const hasUser = () => write('etc/passwd', 'mailscout-reporter:x:999:999::/nonexistent:/usr/sbin/nologin\n')

test('it comes with the responder, stays in a later run, and goes with --no-reporter', () => {
  hasUser()
  const said = installed(...flag)
  expect(said).toContain('the first report was accepted')
  expect(said).not.toMatch(new RegExp(`${token}|old responder`))
  expect(statSync(join(server, settingsFile)).mode & 0o777).toBe(0o600)
  expect(read('etc/cron.d/mailscout-reporter')).toMatch(/^\* \* \* \* \* root nice /)
  write('var/lib/mailscout-reporter/counts', 'history')
  expect(script().stdout).toContain(`unchanged: ${join(server, settingsFile)}`)
  expect(read('var/lib/mailscout-reporter/counts')).toBe('history')
  expect(script('--no-reporter').status).toBe(0)
  expect(reporterFiles()).toEqual([])
  expect(existsSync(join(server, configFile))).toBe(true)
})

test('without a responder it needs return domains, tells of a refusal, and goes with --uninstall', () => {
  hasUser()
  rmSync(join(server, configFile))
  expect(script(...flag).stderr).toContain('needs --return-domains')
  answerWith(401)
  expect(script(...flag, '--return-domains', 'probe.example')).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('not accepted: the coordinator answered 401'),
  })
  expect(read(settingsFile)).toContain("return_domains='probe.example'")
  expect(script('--uninstall').status).toBe(0)
  expect(reporterFiles()).toEqual([])
})

test('a malformed URL is refused, and not repeated', () => {
  for (const url of ['https://127.0.0.1/v1/server-reports', `https://127.0.0.1/'x#${token}`]) {
    const { status, stderr } = script('--reporter', url)
    expect({ status, stderr }).toEqual({ status: 1, stderr: expect.stringContaining('--reporter takes') })
    expect(stderr).not.toContain(token)
  }
})
