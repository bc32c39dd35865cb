/**
 * One run of the reporter at a million messages a day, on a log that grows by a minute between runs. All mail
 * is outgoing, from 5,000 logins, and a twentieth is rejected. The queue is empty and the post is a stub.
 */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import type { ServerReport } from '../../../common/wire/server-report.ts'
import { withIncludes } from '../../../scripts/includes.ts'
import { checkout } from '../../support/checkout.ts'
import { exchangers, MailLog, type Provider, type System, systems } from '../../support/responder/mail-log.ts'
import { againstGoal, median, type Row } from './report.ts'
import { sized } from './size.ts'

const perMinute = sized(700, 20)
const runs = sized(7, 1)
const providers = Object.keys(exchangers) as Provider[]
const rejection = { reply: '550 5.7.1 Unfortunately, part of their network is on our block list (S3150).' }

const program = withIncludes(
  join(checkout, 'responder/reporter/main.sh'),
  join(checkout, 'responder/install'),
)

function cpuMsOf(folder: string): number {
  const env = { PATH: `${folder}/tools:${process.env.PATH}`, MAILSCOUT_PREFIX: folder }
  const times = execFileSync('sh', ['-ec', 'sh "$0"; times', join(folder, 'reporter')], { env }).toString()
  const parts = [...times.matchAll(/(\d+)m([\d.]+)s/g)]
  return parts.reduce((sum, [, minutes, seconds]) => sum + (Number(minutes) * 60 + Number(seconds)) * 1000, 0)
}

function measure(system: System, folder: string): Row {
  function write(name: string, text: string): void {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text, { mode: 0o755 })
  }
  const tool = (name: string, script = '') => write(`tools/${name}`, `#!/bin/sh\n${script}\n`)
  const logFile = join(folder, 'var/log/mail.log')
  write('reporter', program)
  write(
    'etc/mailscout/reporter.conf',
    `system=${system} url=http://127.0.0.1/ exim_log=${logFile}
    exim_drivers='remote_smtp smtp' return_domains=probe.example`,
  )
  for (const name of ['var/log/mail.log', 'var/lib/mailscout-reporter/status']) write(name, '')
  for (const name of ['postconf', 'postqueue']) tool(name)
  tool('curl', `cat >${folder}/posted; echo @result 204 127.0.0.1`)

  const log = new MailLog(system, 1_900_000_000)
  let serial = 0
  function pass(minutes: number): void {
    for (let at = 0; at < minutes * perMinute; at++) {
      log.nowS += 60 / perMinute
      const provider = providers[++serial % providers.length] ?? 'other'
      log.send({ login: `user${serial % 5000}`, provider, ...(serial % 20 === 0 && rejection) })
    }
    appendFileSync(logFile, log.take())
    tool('date', `echo ${Math.ceil(log.nowS)} +0000`)
  }
  function counted(): number {
    const { traffic }: ServerReport = JSON.parse(readFileSync(join(folder, 'posted'), 'utf8'))
    assert.ok(traffic?.is_partial === false)
    return traffic.providers.reduce((sum, { delivered, rejected }) => sum + delivered + rejected, 0)
  }

  pass(35)
  cpuMsOf(folder)
  const before = counted()
  const timesMs = Array.from({ length: runs }, () => {
    pass(1)
    return cpuMsOf(folder)
  })
  assert.equal(counted() - before, runs * perMinute)
  return {
    ...againstGoal(`reporter-cpu, ${system}`, median(timesMs), 600, 'ms', 'a minute, or 1 % of a core'),
    runs,
  }
}

export async function benchReporterCpu(): Promise<Row[]> {
  const folder = mkdtempSync(join(tmpdir(), 'reporter-cpu-'))
  try {
    return systems.map((system) => measure(system, join(folder, system)))
  } finally {
    rmSync(folder, { recursive: true })
  }
}
