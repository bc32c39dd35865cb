/** The page behind the link in a test SMS, where its recipient can confirm that it arrived. */
import { uuidv7 } from '../../../../common/runtime.ts'
import { hashToken } from '../../../flow/notifications/phone-link.ts'
import { insertAudit } from '../../../store/access/audit-log.ts'
import { answerSmsTest, findTestByLink } from '../../../store/notifications/tests.ts'
import type { ApiContext } from '../../context.ts'
import { renderTest } from './html.ts'

/** Returns null if no test has this link. */
export async function showTest({ database }: ApiContext, token: string): Promise<string | null> {
  const test = await findTestByLink(database.system, hashToken(token))
  return test === undefined ? null : renderTest(test.arrived === true)
}

/** Returns false if no test has this link. */
export function confirmTest({ database, runtime }: ApiContext, token: string): Promise<boolean> {
  return database.system.begin(async (sql) => {
    const test = await findTestByLink(sql, hashToken(token))
    if (test === undefined) return false
    if (test.arrived === true) return true
    await answerSmsTest(sql, test.id, true)
    await insertAudit(sql, {
      id: uuidv7(runtime),
      customer_id: test.customer_id,
      actor: 'recipient by SMS',
      api_key_id: null,
      action: 'sms_test.answer',
      object: `sms_test ${test.id}`,
      detail: { arrived: true },
    })
    return true
  })
}
