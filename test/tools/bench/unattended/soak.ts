/** `soak`: `serve` and two more probes work hard for 90 minutes, and after the warm-up nothing may keep growing. */
import assert from 'node:assert/strict'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { minuteMs } from '../../../../common/durations.ts'
import { silentLogger as logger } from '../../../../common/log.ts'
import { systemRuntime as runtime } from '../../../../common/runtime.ts'
import { connect } from '../../../../coordinator/store/db/connection.ts'
import { runningConnection } from '../../../../coordinator/store/embedded/embedded.ts'
import type { Lab } from '../../../installations/system/lab/lab.ts'
import { ensureBuilt } from '../../../support/built.ts'
import { adminSession } from '../../../support/database/address.ts'
import { inLab } from '../in-lab.ts'
import { againstGoal, type Row } from '../report.ts'
import { sized } from '../size.ts'
import { keepsGrowing, thirdsOf } from './growth-rule.ts'
import { openDashboard } from './open-dashboard.ts'
import {
  type Sample,
  sampleBrowser,
  sampleDatabase,
  sampleProbeFiles,
  sampleProcesses,
} from './soak-samples.ts'
import { startSoakScene } from './soak-scene.ts'

const runMs = sized(90 * minuteMs, 20_000)
const warmUpMs = runMs / 3
const sampleEveryMs = sized(30_000, 2000)
/** A normal installation has five domains, each with a round trip every 5 minutes and two checks a minute. */
const testsInNormalDay = 5 * (288 + 2 * 1440)

export const benchSoak = (): Promise<Row | string> => inLab([], measure)

async function measure(lab: Lab): Promise<Row> {
  ensureBuilt()
  const heapFolder = join(lab.directory, 'heaps')
  mkdirSync(heapFolder)
  const { installation, steady, playRound } = await startSoakScene(lab, {
    NODE_OPTIONS: `--import ${join(import.meta.dirname, '../inside/note-heap.ts')}`,
    HEAP_FOLDER: heapFolder,
    HEAP_EVERY_MS: String(sampleEveryMs),
  })
  const address = await runningConnection({ dataDir: installation.dataFolder, logger, runtime })
  const sql = connect(address, { ...adminSession, connectionsMax: 1 })
  const dashboard = await openDashboard(lab, installation)
  const startedMs = performance.now()
  const elapsedMs = () => performance.now() - startedMs

  let rounds = 0
  const play = async () => {
    for (; elapsedMs() < runMs; rounds++) await playRound(rounds)
  }
  const samples: Sample[] = []
  const watch = async () => {
    for (let turn = 0; elapsedMs() < runMs; turn++) {
      await pause(sampleEveryMs)
      const monitor = steady.monitors[turn % steady.monitors.length]
      await dashboard.visit([`monitors/${monitor?.id}`, 'incidents', 'domains', 'dmarc', 'notifications'])
      if (elapsedMs() < warmUpMs) continue
      samples.push(...sampleProcesses(installation, heapFolder), ...sampleProbeFiles(installation))
      samples.push(...(await sampleDatabase(sql)), ...(await sampleBrowser(dashboard)))
    }
  }
  try {
    await Promise.all([play(), watch()]).catch((error: unknown) => {
      // The figures so far may have taken an hour.
      findGrowing(samples)
      throw error
    })
    const [{ tests = 0 } = {}] = await sql<{ tests: number }[]>`select count(*) as tests from results`
    const normalDays = Math.round(tests / testsInNormalDay)
    console.error('soak:', { tests, normalDays, outages: rounds, toOperator: installation.toOperator() })
    const growing = findGrowing(samples)
    assert.deepEqual([steady.sms(), dashboard.errors], [[], []])
    return {
      ...againstGoal('soak', growing.length, 0, 'figures', 'that keep growing'),
      ratio: growing.length,
    }
  } finally {
    await Promise.all([dashboard.close(), sql.end()])
  }
}

/** Prints the medians of each third, except those of tables and indexes that stay as they are. */
function findGrowing(samples: readonly Sample[]): string[] {
  return [...Map.groupBy(samples, ({ name }) => name)].flatMap(([name, its]) => {
    const values = its.map(({ value }) => value)
    const grows = keepsGrowing(values, its[0]?.noise ?? 0)
    const thirds = thirdsOf(values).map((value) => Number(value.toFixed(2)))
    if (grows || !name.startsWith('relation') || thirds[0] !== thirds[2])
      console.error(`  ${name}: ${thirds.join(', ')}${grows ? '  KEEPS GROWING' : ''}`)
    return grows ? name : []
  })
}
