/** The settings that the operator can change without a restart. */

import type { Static } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import { Settings, SettingsChange } from '../../contract/settings/settings.ts'
import { builtInProbeId } from '../../core/operations/built-in.ts'
import { showAccount, showMailAccount } from '../../manage/access/account-login.ts'
import type { Tx } from '../../manage/actor.ts'
import { shownMethods } from '../../manage/notifications/destinations.ts'
import { checkHostNames } from '../../manage/notifications/refused-urls.ts'
import {
  changeSettings,
  readStored,
  type SavedSettings,
  variableOf,
  variables,
} from '../../manage/settings/settings.ts'
import { maskedUrl, withMasks } from '../../settings/masks.ts'
import { alertAccountOf } from '../../settings/stored.ts'
import { problemsOfOperator } from '../../store/notifications/destinations.ts'
import { readOperatorAnswers, readReceivedTests } from '../../store/notifications/sms-way.ts'
import { lockSettings } from '../../store/settings/settings.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { etagOf, requireMatch } from '../etag.ts'
import { showDestination } from '../notifications/destination-view.ts'

export function registerSettings(app: ApiServer, context: ApiContext): void {
  const { database, settings } = context
  const config = { needs: 'operator' } as const
  const common = { tags: ['settings'], response: { 200: Settings } }

  async function show({ sql }: Tx, stored: SavedSettings): Promise<Static<typeof Settings>> {
    const { voice } = stored
    const { environment } = settings
    const smtp = environment.smtp ?? stored.smtp
    const { builtIn } = context.setup
    const problems = await problemsOfOperator(sql)
    const addresses = [...settings.operator, ...stored.operator_destinations].map(({ address }) => address)
    const answers = await readOperatorAnswers(sql, addresses)
    const received = await readReceivedTests(sql, addresses)
    const phoneAnsweredMs = answers.get(environment.operator_phone ?? '')
    const phoneReceivedMs = received.get(environment.operator_phone ?? '')
    const outlets = {
      gateways: settings.gateways,
      network: settings.network,
      smtp: environment.smtp ?? alertAccountOf(stored),
      voice,
    }
    const shown = {
      public_url: environment.public_url ?? stored.public_url,
      heartbeat_url: maskedUrl(environment.heartbeat_url ?? stored.heartbeat_url),
      dead_host_alert_declined: stored.dead_host_alert_declined,
      monitored_networks: stored.monitored_networks ?? [],
      destination_networks: environment.destination_networks ?? stored.destination_networks,
      return_domains: environment.return_domains ?? stored.return_domains,
      mail_account: stored.mail_account && showMailAccount(stored.mail_account),
      built_in_probe: builtIn === undefined ? null : { id: builtInProbeId, ...builtIn.status },
      sms_gateways: (environment.sms_gateways ?? stored.sms_gateways).map(withMasks),
      smtp: smtp && showAccount(smtp),
      smtp_uses_mail_account: stored.smtp_uses_mail_account,
      voice: voice && (withMasks(voice) as Static<typeof Settings>['voice']),
      references: environment.references ?? stored.references,
      blocklists: stored.blocklists.map(withMasks),
      sms_answers: stored.sms_answers,
      rdap_enabled: environment.rdap_enabled ?? stored.rdap_enabled,
      rdap_bootstrap_url: environment.rdap_bootstrap_url ?? stored.rdap_bootstrap_url,
      operator_destinations: stored.operator_destinations.map((one) =>
        showDestination(
          {
            ...one,
            ...problems.get(one.address),
            answered_ms: answers.get(one.address) ?? null,
            test_received_ms: received.get(one.address) ?? null,
          },
          outlets,
        ),
      ),
      operator_phone: environment.operator_phone,
      locked: {
        sms_gateways: environment.sms_gateways && variables.sms_gateways,
        references: environment.references && variables.references,
        public_url: environment.public_url && variableOf('public_url', environment),
        destination_networks: environment.destination_networks && variables.destination_networks,
        heartbeat_url: environment.heartbeat_url && variables.heartbeat_url,
        return_domains: environment.return_domains && variables.return_domains,
        rdap_enabled: environment.rdap_enabled === null ? null : variables.rdap_enabled,
        rdap_bootstrap_url: environment.rdap_bootstrap_url && variables.rdap_bootstrap_url,
        smtp: environment.smtp && variables.smtp,
        mail_account: builtIn?.mailVariable ?? null,
      },
    }
    const { built_in_probe: _, locked: __, ...editable } = shown
    const operator_destinations = shownMethods(stored.operator_destinations)
    const answered = phoneAnsweredMs !== undefined && { operator_phone_answered_at: isoTime(phoneAnsweredMs) }
    const tested = phoneReceivedMs !== undefined && {
      operator_phone_test_received_at: isoTime(phoneReceivedMs),
    }
    return { ...shown, ...answered, ...tested, etag: etagOf({ ...editable, operator_destinations }) }
  }

  app.get(
    '/settings',
    { config, schema: { ...common, operationId: 'getSettings', summary: 'Show the settings' } },
    async () => {
      const tx = { ...context, sql: database.system }
      return show(tx, await readStored(tx))
    },
  )

  const description =
    'Each member that is given replaces the stored one. The change applies on all coordinators without a ' +
    'restart. A masked secret is kept, unless its host changes.'
  app.patch(
    '/settings',
    {
      config: { ...config, conditional: true },
      schema: {
        ...common,
        operationId: 'updateSettings',
        summary: 'Change the settings',
        description,
        body: SettingsChange,
      },
    },
    async (request, reply) => {
      const { heartbeat_url: text, destination_networks } = request.body
      if (text && destination_networks === undefined && settings.environment.heartbeat_url === null)
        await checkHostNames([{ field: 'heartbeat_url', text }], settings.network)
      const shown = await change(context, { request, reply, whose: null }, async (tx) => {
        await requireMatch(request, async () => {
          await lockSettings(tx.sql)
          return show(tx, await readStored(tx))
        })
        return show(tx, await changeSettings(tx, request.identity, request.body, settings.environment))
      })
      // Reload immediately, because the caller's next request may test the new settings.
      await settings.load(database.system)
      return shown
    },
  )
}
