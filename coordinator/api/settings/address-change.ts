/** Announcing a new address of the installation, and what still uses the old one. */
import { isoTime } from '../../../common/durations.ts'
import { serverReportsPath } from '../../contract/reporters/reporters.ts'
import {
  AddressChange,
  ConfirmedUses,
  NewAddress,
  reportersListedMax,
  type ShownAddressChange,
} from '../../contract/settings/address-change.ts'
import {
  type AddressChange as Change,
  isAtNewAddress,
  probeAdvice,
  probeStateOf,
  reporterCommand,
} from '../../core/fleet/address-change.ts'
import type { Tx } from '../../manage/actor.ts'
import { announceAddress, confirmUses, endAddressChange } from '../../manage/settings/address-change.ts'
import { readStored } from '../../manage/settings/settings.ts'
import { listMovingProbes, listMovingReporters } from '../../store/fleet/address-change.ts'
import type { Identity } from '../access/auth.ts'
import { change as commit } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'

async function show(context: ApiContext, identity: Identity, change: Change): Promise<ShownAddressChange> {
  const { database, settings, setup, callbackUrls: urls, hasSingleSignOn } = context
  const { to, confirmed } = change
  const [moving, reporters] = await Promise.all([
    listMovingProbes(database.system),
    listMovingReporters(database.system),
  ])
  const probes = moving.map((probe) => {
    const state = probeStateOf(probe, change)
    return { id: probe.id, name: probe.name, state, text: probeAdvice(state, probe, change) }
  })
  const left = reporters.filter(({ reported_host }) => !isAtNewAddress(reported_host, change))
  const sms_replies = settings.gateways.flatMap(({ name, callbacks }) => {
    if (urls === undefined || callbacks === undefined) return []
    const url = identity.scope === 'operator' ? urls.reply(name, to) + (callbacks.replyQuery ?? '') : null
    return { gateway: name, url }
  })
  const public_url_changed = setup.publicUrl === to
  return {
    url: to,
    old_url: change.from,
    announced_at: isoTime(change.announced_ms),
    probes,
    public_url_changed,
    reporters: {
      total: reporters.length,
      left: left.length,
      first: left
        .slice(0, reportersListedMax)
        .map(({ reported_host: _, reported_at, ...one }) => ({ ...one, reported_at: isoTime(reported_at) })),
      command: reporterCommand(to + serverReportsPath),
    },
    sms_replies,
    single_sign_on_redirect: hasSingleSignOn ? `${to}/sso-callback` : null,
    confirmed,
    can_switch_off:
      public_url_changed &&
      probes.every(({ state }) => state === 'moved') &&
      left.length === 0 &&
      (sms_replies.length === 0 || confirmed.includes('sms_replies')) &&
      (!hasSingleSignOn || confirmed.includes('single_sign_on')),
  }
}

export function registerAddressChange(app: ApiServer, context: ApiContext): void {
  const { database, settings, setup } = context
  const path = '/settings/address-change'
  const config = { needs: 'operator' } as const
  const common = { tags: ['settings'], response: { 200: AddressChange } }
  const answer = async (identity: Identity, change: Change | null) => ({
    change: change && (await show(context, identity, change)),
  })
  /** Reloads the settings at once, so that this coordinator's probes hear of it. */
  const apply = async (
    call: Omit<Parameters<typeof commit>[1], 'whose'>,
    work: (tx: Tx) => Promise<Change | null>,
  ) => {
    const { change } = await commit(context, { ...call, whose: null }, async (tx) => ({
      change: await work(tx),
    }))
    await settings.load(database.system)
    return await answer(call.request.identity, change)
  }

  app.get(
    path,
    {
      config,
      schema: { ...common, operationId: 'getAddressChange', summary: 'Show what still uses the old address' },
    },
    async ({ identity }) =>
      answer(identity, (await readStored({ ...context, sql: database.system })).address_change),
  )
  app.put(
    path,
    {
      config,
      schema: {
        ...common,
        operationId: 'announceAddress',
        summary: 'Announce a new address to the probes',
        description: 'A probe uses it once this installation answers there. The public URL does not change.',
        body: NewAddress,
      },
    },
    (request, reply) =>
      apply({ request, reply }, (tx) =>
        announceAddress(tx, request.identity, request.body.url, setup.publicUrl),
      ),
  )
  app.put(
    `${path}/confirmed`,
    {
      config,
      schema: {
        ...common,
        operationId: 'confirmAddressUses',
        summary: 'Note what was changed at providers',
        body: ConfirmedUses,
      },
    },
    (request, reply) =>
      apply({ request, reply }, (tx) => confirmUses(tx, request.identity, request.body.confirmed)),
  )
  app.delete(
    path,
    {
      config,
      schema: {
        ...common,
        operationId: 'endAddressChange',
        summary: 'Stop announcing the new address',
        description: 'Probes that have learned it keep it. Safe to repeat.',
      },
    },
    (request, reply) =>
      apply({ request, reply }, (tx) => endAddressChange(tx, request.identity).then(() => null)),
  )
}
