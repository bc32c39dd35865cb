/** What a row adds to the stored configuration. An import never replaces or deletes anything. Pure. */

import type { MonitorTarget } from '../../../../common/wire/assignment.ts'
import { completeTarget } from '../../../contract/monitors/complete-target.ts'
import type { Preset } from '../../../contract/monitors/monitor-settings.ts'
import type { Country } from '../../../core/notifications/sms/phone-numbers.ts'
import { inUnicode } from '../../../core/text/international-domains.ts'
import { targetKey } from '../../../manage/monitors/target-identity.ts'
import type { ServiceLevel } from '../../../store/access/service-levels.ts'
import {
  type Desired,
  type Entry,
  type Fields,
  type List,
  nameKey,
  nouns,
  type Stored,
} from '../../configuration/core/entries.ts'
import { asEntry, type SavedMonitor } from '../../configuration/manage/compare.ts'
import { contactExists } from '../core/duplicates.ts'
import { nameLengthMax, shortened } from '../core/monitor-names.ts'
import { withDeliveryTest } from '../core/row-monitors.ts'
import { customerSettings, type RowContact, type RowMonitor, type RowRequest } from '../core/rows.ts'
import { describeMethods, usableContact } from './row-contact.ts'

export const policyName = ({ name }: RowContact): string => shortened(`Alert ${name}`)

const systemNameLengthMax = 100

export const label = (list: List, name: string): string => `${nouns[list]} ${name}`

const entry = (path: string, fields: Fields & { name: string }): Entry => ({
  path,
  name: fields.name,
  fields,
})

/** A configuration with only the row's customer, which is enough to load that customer's objects. */
export const customerOnly = ({ customer: { name } }: RowRequest): Desired => ({
  customers: [{ ...entry('customer', { name }), lists: {} }],
})

export function desiredOf(
  request: RowRequest,
  { service_level: serviceLevel, preset }: { service_level: string; preset: Preset | null },
  stored: readonly Stored[],
): {
  desired: Desired
  existing: string[]
  left_out: string[]
  warnings: string[]
  contact: RowContact | undefined
  mail_system: string
  alerts_nobody: boolean
  unalerted_ids: string[]
  /** Of its customer and contact, if they exist already. */
  knownIds: string[]
} {
  const { customer, domain } = request
  const monitors = withDeliveryTest(request)
  // Many customers share a host, so its domain would not say whose mail it is.
  const mail_system = shortened(domain === undefined ? customer.name : inUnicode(domain), systemNameLengthMax)
  const isNamed = (name: string) => (one: { name: string }) => nameKey(one.name) === nameKey(name)
  const known = stored.filter(({ list }) => list === 'customers').find(isNamed(customer.name))
  const owned = (wanted: List) => stored.filter(({ list, owner }) => list === wanted && owner === known?.id)
  const existing = known ? [label('customers', known.name)] : []
  const settings: Fields = known?.fields ?? { service_level: serviceLevel, ...customer }
  const level = stored
    .filter(({ list }) => list === 'service_levels')
    .find(isNamed(`${settings.service_level}`))
  const { contact, warnings } = usableContact(request, {
    country: (settings.country ?? null) as Country | null,
    hasSms: (level?.fields.channels as string[] | undefined)?.includes('sms') ?? true,
  })
  const knownContact = contact && owned('contacts').find(isNamed(contact.name))
  const held = knownContact?.fields as RowContact | undefined
  if (held && contact?.methods.some(({ address }) => !held.methods.some((one) => one.address === address)))
    warnings.push(contactExists(describeMethods(contact.methods)))
  const unlessStored = (list: List, one: Entry): Entry[] => {
    const same = owned(list).find(isNamed(one.name))
    if (same !== undefined) existing.push(label(list, same.name))
    return same === undefined ? [one] : []
  }
  const policy = contact && {
    name: policyName(contact),
    steps: [{ after_s: 0, contact_ids: [contact.name] }],
  }
  const alerting = contact &&
    policy && {
      contacts: unlessStored('contacts', entry('contact', contact)),
      escalation_policies: unlessStored('escalation_policies', entry('contact', policy)),
    }
  const onlyPolicy = owned('escalation_policies').length === 1 ? owned('escalation_policies')[0] : undefined
  const taken = owned('monitors').map(({ fields }) => fields as RowMonitor)
  const added: Entry[] = []
  const found: Stored[] = []
  const newSystems = unlessStored('mail_systems', entry('domain', { name: mail_system }))
  for (const monitor of monitors) {
    const key = monitorKey(monitor)
    const same = taken.find((other) => other.kind === monitor.kind && monitorKey(other) === key)
    if (same !== undefined) {
      existing.push(label('monitors', same.name))
      found.push(...owned('monitors').filter((one) => one.fields === same && !found.includes(one)))
    } else {
      const named = { ...monitor, ...(preset && { preset }), name: freeName(monitor.name, taken) }
      taken.push(named)
      const references = {
        escalation_policy_id: policy?.name ?? onlyPolicy?.id ?? null,
        mail_system_id: mail_system,
      }
      added.push(entry(`monitors.${added.length}`, { ...named, ...references }))
    }
  }
  const left_out = customerSettings
    .filter((name) => known && customer[name] && nameKey(customer[name]) !== nameKey(`${known.fields[name]}`))
    .map((name) => `The customer exists, so its ${name.replace('_', ' ')} is not changed.`)
  const withoutPolicy = found.filter(({ fields }) => fields.escalation_policy_id === null)
  const givenPolicy = (policy ? withoutPolicy : []).map(({ id, name, fields }, index) => ({
    id,
    ...entry(`monitors.${added.length + index}`, {
      ...asEntry(fields as SavedMonitor, level?.fields as ServiceLevel),
      name,
      escalation_policy_id: policy?.name,
    }),
  }))
  if (contact) warnings.push(...keptPolicies(found, owned('escalation_policies'), contact))
  const own = known ? { name: known.name } : { service_level: serviceLevel, ...customer }
  const mail_systems = added.length === 0 ? [] : newSystems
  const lists = { ...alerting, mail_systems, monitors: [...added, ...givenPolicy] }
  const desired = { customers: [{ ...entry('customer', own), lists }] }
  const addsNobody = !policy && !level?.fields.team_policy_id
  return {
    knownIds: [known, knownContact].flatMap((one) => one?.id ?? []),
    desired,
    existing,
    left_out,
    warnings,
    contact,
    mail_system,
    alerts_nobody: addsNobody && !onlyPolicy,
    unalerted_ids: withoutPolicy.flatMap(({ id, fields }) =>
      addsNobody && !fields.team_policy_id ? id : [],
    ),
  }
}

/** Somebody may have chosen a monitor's policy, so the row's does not replace it. */
function keptPolicies(
  monitors: readonly Stored[],
  policies: readonly Stored[],
  contact: RowContact,
): string[] {
  const wanted = policyName(contact)
  return monitors.flatMap(({ name, fields }) => {
    const kept = policies.find(({ id }) => id === fields.escalation_policy_id)
    return kept === undefined || nameKey(kept.name) === nameKey(wanted)
      ? []
      : `The monitor "${name}" keeps the policy "${kept.name}", and does not get "${wanted}".`
  })
}

/** By target, not by name, so that a monitor is recognized after it was renamed or given a login. */
export function monitorKey({ kind, target }: RowMonitor): string {
  const { auth: _, ...place } = target as { auth?: object }
  return `${kind} ${targetKey(completeTarget(kind, place as MonitorTarget))}`
}

function freeName(wanted: string, taken: readonly { name: string }[]): string {
  const names = new Set(taken.map(({ name }) => nameKey(name)))
  let name = wanted
  for (let count = 2; names.has(nameKey(name)); count++)
    name = `${shortened(wanted, nameLengthMax - 10)} (${count})`
  return name
}
