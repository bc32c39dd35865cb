/**
 * Ordering the hourly survey of each monitor's routes, as a job for one vantage (core/monitors/surveys.ts).
 */
import { jobStartMsMax } from '../../../common/limits.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { nextSurveyMs, planSurvey } from '../../core/monitors/surveys.ts'
import { announceAll } from '../../store/db/announce.ts'
import { insertJobs } from '../../store/incidents/evaluation.ts'
import { claimDueSurveys, setNextSurveys, surveysAtOnce } from '../../store/monitors/surveys.ts'
import type { DatabaseContext } from '../context.ts'

/** Orders a number of due surveys; true if more are waiting. */
export async function surveyNext({ database, runtime, logger }: DatabaseContext): Promise<boolean> {
  return await database.system.begin(async (sql) => {
    const due = await claimDueSurveys(sql)
    if (due.length === 0) return false
    const planned = due.map((survey) => {
      const { customer_id, monitor_id, now_ms } = survey
      const { probe_id, reason } = planSurvey(survey, now_ms)
      logger.debug({ monitor: monitor_id, probe: probe_id, reason }, 'per-MX checks')
      return { customer_id, monitor_id, probe_id, next_ms: nextSurveyMs(monitor_id, now_ms) }
    })
    const jobs = planned.flatMap(({ probe_id, ...survey }) =>
      probe_id === null ? [] : { ...survey, probe_id, id: uuidv7(runtime) },
    )
    await setNextSurveys(sql, planned)
    await insertJobs(sql, jobs, 'routes', jobStartMsMax)
    await announceAll(
      sql,
      'probe',
      jobs.map(({ probe_id }) => ({ probe_id })),
    )
    return due.length === surveysAtOnce
  })
}
