/** The answer to the question whether a provider's own team wants its customers' outages. */
import type { Static } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import type { NewServiceLevel } from '../../contract/access/service-levels.ts'
import type { TeamAlerts, TeamAlertsAnswer } from '../../contract/access/team-alerts.ts'
import { teamId, usualTeamPolicy } from '../../core/access/team.ts'
import { sealSetting } from '../../settings/stored.ts'
import {
  findFirstTeamPolicy,
  listLevelsWithoutTeam,
  listTeamPoliciesOfLevels,
} from '../../store/access/team.ts'
import { lockSettings, saveSetting } from '../../store/settings/settings.ts'
import { type Actor, audit, type Tx } from '../actor.ts'
import { createContact } from '../alerting/contacts.ts'
import { createPolicy } from '../alerting/escalation-policies.ts'
import { readStored } from '../settings/settings.ts'
import { changeServiceLevel, createServiceLevel } from './service-levels.ts'

export async function answerTeamAlerts(
  tx: Tx,
  actor: Actor,
  { wanted }: Static<typeof TeamAlertsAnswer>,
): Promise<Static<typeof TeamAlerts>> {
  await lockSettings(tx.sql)
  await saveSetting(tx.sql, sealSetting(tx.secretKeys(), 'team_alerts', wanted))
  await audit(tx, actor, 'settings.change', { id: 'installation' }, { changed: ['team_alerts'], wanted })
  if (!wanted) return { team_policy_id: null }
  const team_policy_id = (await findFirstTeamPolicy(tx.sql)) ?? (await createPolicyOfOperator(tx, actor))
  for (const { id } of await listLevelsWithoutTeam(tx.sql))
    await changeServiceLevel(tx, actor, { id, team_policy_id })
  return { team_policy_id }
}

/** After a yes, a new level must not leave the team out by accident. A YAML file says all that it wants. */
export async function createLevelWithTeam(tx: Tx, actor: Actor, input: Static<typeof NewServiceLevel>) {
  if (!(await readStored(tx)).team_alerts) return await createServiceLevel(tx, actor, input)
  const { team_policy_id = usualTeamPolicy(await listTeamPoliciesOfLevels(tx.sql)) } = input
  return await createServiceLevel(tx, actor, { ...input, team_policy_id })
}

async function createPolicyOfOperator(tx: Tx, actor: Actor): Promise<string> {
  const methods = tx.settings.operator.map(({ destination }) => destination)
  if (methods.length === 0)
    throw new MailscoutError(
      'CONFLICT',
      'There is nobody to alert yet. First add a destination under Settings > Alerts about Mailscout, or ' +
        'a policy to the on-call team',
    )
  const ofTeam = { customer_id: teamId, name: 'Operator' }
  const contact = await createContact(tx, actor, { ...ofTeam, methods })
  const steps = [{ after_s: 0, contact_ids: [contact.id] }]
  return (await createPolicy(tx, actor, { ...ofTeam, steps, repeat_until_acknowledged: true })).id
}
