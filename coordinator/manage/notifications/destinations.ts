/** Parses and validates the destinations in a request, for a contact or for the operator. */
import { isDeepStrictEqual } from 'node:util'
import type { Static } from 'typebox'
import { errorMessage } from '../../../common/errors.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import type { Destination, FieldName } from '../../channels/channel.ts'
import { literalRefusal, type Refusal } from '../../channels/http/network.ts'
import { channels } from '../../channels/kinds.ts'
import {
  hasSecrets,
  isMasked,
  type ShownDestination,
  shownOf,
  urlOf,
} from '../../channels/stored-destination.ts'
import { callError, numberOf } from '../../channels/voice/account.ts'
import { newSigningSecret } from '../../channels/webhook/channel.ts'
import type { NewDestination } from '../../contract/notifications/destinations.ts'
import { teamId } from '../../core/access/team.ts'
import type { Country } from '../../core/notifications/sms/phone-numbers.ts'
import type { StoredDestination } from '../../settings/stored.ts'
import type { Sql } from '../../store/db/connection.ts'
import { enableDestination, reviewOptOut } from '../../store/notifications/destinations.ts'
import { retireOperatorDestination } from '../../store/notifications/former-destinations.ts'
import { closeWarningsOf } from '../../store/warnings/warnings.ts'
import type { ManageContext, Tx } from '../actor.ts'
import { type FieldError, fieldError, RequestError } from '../errors.ts'
import { refusalError } from './refused-urls.ts'

export type TypedDestination = Static<typeof NewDestination>
/** `destination` is null if its secrets cannot be decrypted. */
export type KnownDestination = ShownDestination & { id: string; destination: Destination | null }
/** `new_secret` is newly generated, and shown only in this response. */
export type ReadDestination = ShownDestination & { id: string; destination: Destination; new_secret?: string }

type ReadOptions = {
  /** The name of the list in the request. */
  list: string
  before: readonly KnownDestination[]
  country: Country | null
  isCustomers: boolean
}

const fieldNames: readonly FieldName[] = ['address', 'token', 'url', 'secret']

class DestinationError extends Error {
  readonly field: FieldName
  readonly refusal: Refusal | undefined
  constructor(field: FieldName, message: string, refusal?: Refusal) {
    super(message)
    this.refusal = refusal
    this.field = field
  }
}

/** @throws RequestError with the errors of all destinations. */
export function readDestinations(
  context: ManageContext,
  typed: readonly TypedDestination[],
  reading: ReadOptions,
): ReadDestination[] {
  const errors: FieldError[] = []
  const all = typed.flatMap((one, index) => {
    try {
      return [readOne(context, one, reading)]
    } catch (error) {
      if (!(error instanceof DestinationError)) throw error
      const field = `${reading.list}.${index}.${error.field}`
      errors.push(error.refusal ? refusalError(field, error.refusal) : { field, message: error.message })
      return []
    }
  })
  if (errors.length > 0) throw new RequestError(errors)
  const twice = all.findIndex((one, index) => all.findIndex(({ address }) => address === one.address) < index)
  if (twice >= 0)
    throw fieldError(`${reading.list}.${twice}.address`, 'is listed twice: every alert would be sent twice')
  return all
}

/** Re-enables destinations that changed in any field, such as a corrected token for the same address. */
export async function enableChanged(
  sql: Sql,
  customer_id: string | null,
  destinations: readonly ReadDestination[],
  before: readonly KnownDestination[],
): Promise<void> {
  for (const { address, destination } of destinations) {
    if (before.some((known) => isDeepStrictEqual(known.destination, destination))) continue
    // Entering a number again does not change its owner's wish.
    if (destination.kind === 'sms' && (await reviewOptOut(sql, { customer_id, address }))) continue
    const state = await enableDestination(sql, { customer_id, address })
    if (state !== undefined) await closeWarningsOf(sql, 'destination', [state.id], 'destination_changed')
  }
}

/** Call this when the operator's destinations are saved. A removed one may still be owed an end. */
export async function retireRemoved(
  tx: Tx,
  destinations: readonly ShownDestination[],
  before: readonly StoredDestination[],
): Promise<void> {
  for (const one of before) {
    if (!hasSecrets(one.destination) || destinations.some(({ address }) => address === one.address)) continue
    const name = { customer_id: teamId, id: uuidv7(tx.runtime) }
    await retireOperatorDestination(
      tx.sql,
      one,
      tx.secretKeys().encrypt(name, JSON.stringify(one.destination)),
    )
  }
}

function readOne(context: ManageContext, typed: TypedDestination, reading: ReadOptions): ReadDestination {
  const ofKind = reading.before.filter(({ kind }) => kind === typed.kind)
  const echoed = ofKind.find(({ address }) => numberOf(address) === typed.address)
  const address = readAddress(typed, echoed, reading.country)
  const same = echoed ?? ofKind.find(({ destination }) => destination?.address === address)
  const replaced =
    same ?? ofKind.find(({ id }) => id === typed.id) ?? (ofKind.length === 1 ? ofKind[0] : undefined)
  const destination = withExtras({ kind: typed.kind, address }, typed, replaced?.destination ?? null, same)
  if (same === undefined || destination.url !== same.destination?.url)
    checkReach(context, destination, reading)
  const isUnsigned = destination.kind === 'webhook' && destination.secret === undefined
  const generated = isUnsigned ? newSigningSecret(context.runtime) : undefined
  const shown = shownOf(destination, (text) => context.secretKeys().fingerprint(text))
  return {
    ...shown,
    options: { ...shown.options, ...(typed.monthly_test && { monthly_test: true }) },
    // Notifications refer to the id and the address, so keep both, even if the fingerprint key has changed.
    ...(same === undefined ? { id: uuidv7(context.runtime) } : { id: same.id, address: same.address }),
    ...(generated === undefined
      ? { destination }
      : { destination: { ...destination, secret: generated }, new_secret: generated }),
  }
}

/** An already stored address is kept as it is, even if it would fail today's validation. */
function readAddress(
  { kind, address }: TypedDestination,
  echoed: KnownDestination | undefined,
  country: Country | null,
): string {
  if (echoed?.destination) return echoed.destination.address
  if (echoed !== undefined)
    throw new DestinationError('address', 'cannot be decrypted any more: enter it again')
  const field = channels[kind].fields.address
  if (field.secret && isMasked(address))
    throw new DestinationError('address', 'is a mask that matches no stored address: enter the whole address')
  return readField('address', () => field.read(address, country))
}

/** A stored secret goes only to the host that it was entered for. */
function withExtras(
  base: Destination,
  typed: TypedDestination,
  before: Destination | null,
  same: KnownDestination | undefined,
): Destination {
  const { fields } = channels[base.kind]
  const destination = { ...base }
  const kept: FieldName[] = fields.address.secret && isMasked(typed.address) ? ['address'] : []
  for (const name of fieldNames.slice(1)) {
    const field = fields[name]
    const text = typed[name] ?? ''
    if (field === undefined) {
      if (text !== '') throw new DestinationError(name, `is not a field of ${base.kind}: leave it out`)
    } else if (field.secret && isMasked(text)) {
      const stored = before?.[name]
      if (stored === undefined) throw new DestinationError(name, 'is a mask, but none is stored: enter it')
      destination[name] = stored
      kept.push(name)
    } else if (text !== '') destination[name] = readField(name, () => field.read(text, null))
    else if (!field.optional) throw new DestinationError(name, `is required for ${base.kind}`)
  }
  const isSameHost = before !== null && urlOf(before)?.origin === urlOf(destination)?.origin
  if (kept[0] !== undefined && !isSameHost)
    throw new DestinationError(kept[0], 'must be entered again, because the host has changed')
  // Responses show the signing secret as null, so sending null back keeps it.
  const isWrittenBack = same !== undefined || typed.id !== undefined || typed.secret === null
  if (isSameHost && isWrittenBack && before.secret !== undefined) destination.secret ??= before.secret
  return destination
}

function readField(name: FieldName, read: () => string): string {
  try {
    return read()
  } catch (error) {
    throw new DestinationError(name, errorMessage(error))
  }
}

/** Reports on saving what would otherwise fail only during an outage. The check is repeated on sending. */
function checkReach(
  { settings }: ManageContext,
  destination: Destination,
  { isCustomers }: ReadOptions,
): void {
  const url = urlOf(destination)
  const refusal = isCustomers && url !== null ? literalRefusal(url, settings.network) : null
  if (refusal !== null)
    throw new DestinationError(destination.url === undefined ? 'address' : 'url', refusal.reason, refusal)
  if (destination.kind !== 'voice' || settings.voice === null) return
  const error = callError(settings.voice, numberOf(destination.address))
  if (error !== null) throw new DestinationError('address', error)
}

/** The methods with their secrets masked. Sending a mask back keeps the secret. */
export const shownMethods = (methods: readonly ShownDestination[]) =>
  methods
    .map(({ kind, address, options }) => ({ kind, address: numberOf(address), ...options }))
    .toSorted((a, b) => `${a.kind} ${a.address}`.localeCompare(`${b.kind} ${b.address}`, 'en'))
