/** The reporter over several runs, with a log that grows and a clock that the test moves. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { appendFileSync, readFileSync } from 'node:fs'
import { expect } from 'vitest'
import type { ServerReport } from '../../../common/wire/server-report.ts'
import type { Traffic } from '../../../common/wire/server-traffic.ts'
import { checkReport, FakeReporter, nowS } from './fake-reporter.ts'
import { MailLog, type System } from './mail-log.ts'

export const hourS = 3600
export const dayS = 24 * hourS

export class CountingReporter extends FakeReporter {
  readonly log: MailLog
  readonly logFile: string
  readonly stateFile = this.at('var/lib/mailscout-reporter/counts')

  constructor(system: System) {
    super(system)
    this.log = new MailLog(system, nowS)
    const name = system === 'exim' ? 'var/log/exim4/mainlog' : 'var/log/mail.log'
    this.logFile = this.at(name)
    this.write(name, '')
    this.configure({ url: 'http://127.0.0.1/v1/server-reports' })
    this.tool('curl', `cat >${this.at('posted')}; echo @result 204 127.0.0.1`)
  }

  flush(): void {
    const lines = this.log.take()
    if (lines !== '') appendFileSync(this.logFile, lines)
    this.tool('date', `case $1 in *z) echo ${this.log.nowS} +0100 ;; *) echo ${this.log.nowS} ;; esac`)
  }

  /** In the script, $0 is the log. */
  rotate(script: string): void {
    this.flush()
    execFileSync('sh', ['-ec', script, this.logFile])
  }

  /** Runs it as the timer does. No report may name Zelda. */
  async post(): Promise<ServerReport> {
    this.flush()
    expect(await this.run()).toEqual({ status: 0, stdout: '', stderr: '' })
    const posted = readFileSync(this.at('posted'), 'utf8')
    expect(posted).not.toMatch(/zelda/i)
    return checkReport(JSON.parse(posted))
  }

  async count(): Promise<Traffic> {
    const { traffic } = await this.post()
    assert.ok(traffic)
    return traffic
  }
}

export const totalOf = ({ providers }: Traffic, outcome: 'delivered' | 'rejected') =>
  providers.reduce((sum, counts) => sum + counts[outcome], 0)
