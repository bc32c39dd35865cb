/** Exports the stored configuration as a file, without secrets or default values. */

import { MailscoutError } from '../../../../common/errors.ts'
import { noIdentifiers } from '../../../core/access/identifiers.ts'
import { teamId } from '../../../core/access/team.ts'
import { differences } from '../../../core/text/differences.ts'
import type { Tx } from '../../../manage/actor.ts'
import { fieldError } from '../../../manage/errors.ts'
import { shownMethods } from '../../../manage/notifications/destinations.ts'
import { readStored } from '../../../manage/settings/settings.ts'
import type { ServiceLevel } from '../../../store/access/service-levels.ts'
import { databaseNowMs } from '../../../store/db/clock.ts'
import type { Whose } from '../../../store/db/listing.ts'
import { Directory } from '../core/directory.ts'
import {
  type Fields,
  type List,
  nameField,
  type OwnedList,
  ownedLists,
  type Stored,
  scopeOf,
  teamLists,
} from '../core/entries.ts'
import { configEntriesMax } from '../core/limits.ts'
import { mapReferences, withWrittenNames } from '../core/references.ts'
import { countMonitorsOf, type StoredMethod } from '../store/snapshot.ts'
import { asEntry, defaults, type SavedMonitor } from './compare.ts'
import { exportedOperatorContact } from './operator-contact.ts'
import { loadOwned, loadUnowned } from './stored.ts'

/** `named`: the name or id of the only customer to export. */
export async function exportConfig(tx: Tx, whose: Whose, named?: string): Promise<Fields> {
  const { sql } = tx
  const unowned = await loadUnowned(sql, whose)
  const only = named === undefined ? undefined : new Directory(unowned).find('customers', null, named)
  if (only !== undefined && 'error' in only) throw fieldError('customer', only.error)
  const customers = unowned.filter(({ list, id }) => list === 'customers' && id === (only?.id ?? id))
  const owners = [...customers.map(({ id }) => id), ...(whose === null ? [teamId] : [])]
  refuseBeyondLimit(customers.length + (await countMonitorsOf(sql, owners)))
  const stored = [...unowned, ...(await loadOwned(sql, owners, await databaseNowMs(sql)))]
  const isWhole = whose === null && only === undefined
  if (isWhole) refuseBeyondLimit(stored.length)

  const directory = new Directory(stored)
  const scopes = Map.groupBy(stored, ({ list, owner }) => scopeOf(list, owner))
  const storedIn = (list: List, owner: string | null) => scopes.get(scopeOf(list, owner)) ?? []
  const levels = new Map(storedIn('service_levels', null).map(({ name, fields }) => [name, fields]))
  const written = (one: Stored, level?: Fields): Fields => {
    const { [nameField(one.list)]: name, ...fields } = withoutDefaults(one, level as ServiceLevel)
    if (whose !== null) delete fields.team_policy_id
    delete fields.locked_fields
    // Nothing in a file refers to a customer, so its `external_id` is enough to tell it from others.
    const isIdentified =
      one.list === 'service_levels' || (one.list === 'customers' && 'external_id' in fields)
    const needsId = !isIdentified && directory.isAmbiguous(one.id)
    const members = withWrittenNames(mapReferences(fields, (id) => directory.referenceTo(id)))
    return { [nameField(one.list)]: name, ...(needsId && { id: one.id }), ...members }
  }
  // Include empty lists, so that pruning removes objects that are added to them later.
  const listsOf = (owner: string, lists: readonly OwnedList[], level?: Fields) =>
    Object.fromEntries(lists.map((list) => [list, storedIn(list, owner).map((one) => written(one, level))]))
  return {
    ...(isWhole && {
      service_levels: storedIn('service_levels', null).map((level) => written(level)),
      team: listsOf(teamId, teamLists),
      ...exportedOperatorContact(await readStored(tx), directory),
    }),
    customers: customers.map((customer) => ({
      ...written(customer),
      ...listsOf(customer.id, ownedLists, levels.get(String(customer.fields.service_level))),
    })),
  }
}

function refuseBeyondLimit(entries: number): void {
  if (entries > configEntriesMax)
    throw new MailscoutError(
      'CONFLICT',
      `The configuration has more than the ${configEntriesMax} entries that one file can hold: ` +
        'export one customer at a time, or use the lists of the API',
    )
}

function withoutDefaults({ list, fields }: Stored, level: ServiceLevel): Fields {
  const usual: Fields = { ...noIdentifiers, ...defaults[list] }
  const own = list === 'monitors' ? asEntry(fields as SavedMonitor, level) : { ...fields }
  if (list === 'contacts') own.methods = shownMethods(fields.methods as StoredMethod[])
  return Object.fromEntries(
    Object.entries(own).filter(
      ([name, value]) => !(name in usual) || differences(usual[name], value).length > 0,
    ),
  )
}
