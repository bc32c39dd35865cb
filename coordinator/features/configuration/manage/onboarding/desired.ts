/** Turns an onboarding request into the configuration that `apply` takes. No I/O. */

import { NewCustomer } from '../../../../contract/access/customers.ts'
import { NewContact } from '../../../../contract/alerting/contacts.ts'
import { NewPolicy } from '../../../../contract/alerting/escalation-policies.ts'
import { missing, nodeOf } from '../../../../contract/expectation.ts'
import { NewMonitor } from '../../../../contract/monitors/monitors.ts'
import { type Labels, labelLimits } from '../../../../core/access/labels.ts'
import type { PolicyStep } from '../../../../core/alerting/escalation.ts'
import { presetOf } from '../../../../core/monitors/settings/derive.ts'
import { withoutWish } from '../../../../core/monitors/settings/wish.ts'
import type { Country } from '../../../../core/notifications/sms/phone-numbers.ts'
import { type FieldError, RequestError } from '../../../../manage/errors.ts'
import { wishAfter } from '../../../../manage/monitors/wishes.ts'
import { shownMethods } from '../../../../manage/notifications/destinations.ts'
import type { ServiceLevel } from '../../../../store/access/service-levels.ts'
import type { Onboarding } from '../../contract/onboarding.ts'
import type { Desired, Entry, Fields, List, Stored } from '../../core/entries.ts'
import { placeholderOf } from '../../core/match.ts'
import { mergeLabels, mergeTarget } from '../../core/merge.ts'
import { contactsOf, joinFirstStep, mergeSteps, onboardedPartOf } from '../../core/merge-steps.ts'
import { digestOf } from '../../core/onboarding-record.ts'
import type { StoredMethod } from '../../store/snapshot.ts'
import { asEntry, type CompareContext, readMethods, type SavedMonitor } from '../compare.ts'
import { errorsAt } from '../plan.ts'
import type { Records } from './records.ts'

/** A customer has one policy for onboarding, so the request need not name it. */
export const policyExternalId = 'onboarding'
const policyPath = 'escalation_policy'
const stepsMax = nodeOf(NewPolicy.properties.steps).maxItems ?? 0
const methodsMax = nodeOf(NewContact.properties.methods).maxItems ?? 0

/** A contact whose methods the request gives, and those of its stored methods that were added otherwise. */
export type AddedMethods = { external_id: string; method_ids: string[] }
export type Translation = { desired: Desired; errors: FieldError[]; added: AddedMethods[] }

/** `onlyPolicyId`: null unless the customer has exactly one policy. */
type Around = Omit<CompareContext, 'customer'> & { onlyPolicyId: string | null }
type Request = Omit<Onboarding, 'adjust_monitors' | 'responder_system'>

export const listsPolicy = ({ contacts = [], escalation_policy }: Request): boolean =>
  escalation_policy !== undefined || contacts.length > 0

/** `stored`: the service levels, the customer if it exists, its onboarded objects and what they refer to. */
export const translate = (
  request: Request,
  stored: readonly Stored[],
  records: Records,
  around: Around,
): Translation => new Translator(request, stored, records, around).run()

class Translator {
  readonly #errors: FieldError[] = []
  readonly #added: AddedMethods[] = []
  readonly #request: Request
  readonly #stored: readonly Stored[]
  readonly #records: Records
  readonly #customer: Stored | undefined
  readonly #around: CompareContext
  readonly #level: ServiceLevel
  readonly #onlyPolicyId: string | null

  constructor(request: Request, stored: readonly Stored[], records: Records, around: Around) {
    this.#records = records
    this.#onlyPolicyId = around.onlyPolicyId
    this.#request = request
    this.#stored = stored
    this.#customer = stored.find(({ list }) => list === 'customers')
    const { service_level, country: held = null } = this.#customer?.fields ?? {}
    const { country = held as Country | null } = request
    const level = stored.find(({ list, name }) => list === 'service_levels' && name === service_level)
    this.#level = level?.fields as ServiceLevel
    this.#around = { ...around, customer: { level: this.#level, country } }
  }

  run(): Translation {
    const { contacts = [], monitors = [], escalation_policy: _, labels, ...own } = this.#request
    const held = this.#customer?.fields
    const fields = { ...held, ...own, labels: this.#labels('', held, labels) }
    const customer = this.#entry('', fields, NewCustomer)
    this.#records.ask('customers', own.external_id, { fields: Object.keys(own) })
    const lists = {
      contacts: contacts.map((contact, index) => this.#contact(`contacts.${index}`, contact)),
      escalation_policies: this.#policies(),
      monitors: monitors.map((monitor, index) => this.#monitor(`monitors.${index}`, monitor)),
    }
    return { desired: { customers: [{ ...customer, lists }] }, errors: this.#errors, added: this.#added }
  }

  #find(list: List, externalId: string): Stored | undefined {
    const owner = this.#customer?.id
    return this.#stored.find(
      (one) => one.list === list && one.owner === owner && one.fields.external_id === externalId,
    )
  }

  #refuse(path: string, field: string, message: string): void {
    this.#errors.push(...errorsAt(path, [{ field, message }]))
  }

  /** `schema` says which fields a new object needs. */
  #entry(
    path: string,
    fields: Fields,
    schema?: typeof NewCustomer | typeof NewContact | typeof NewMonitor,
  ): Entry {
    const { required = [], properties = {} } = schema === undefined ? {} : nodeOf(schema)
    const absent = required.filter((name) => fields[name] === undefined)
    for (const name of absent) this.#refuse(path, name, missing(properties[name] ?? {}))
    return { path, name: String(fields.name), ignoresName: true, fields: absent.length > 0 ? null : fields }
  }

  #labels(path: string, held: Fields | undefined, given: Request['labels']): Labels {
    const labels = mergeLabels(held?.labels as Labels | undefined, given)
    if (Object.keys(labels).length > labelLimits.count)
      this.#refuse(path, 'labels', `must be at most ${labelLimits.count}, including the stored ones`)
    return labels
  }

  #contact(path: string, given: NonNullable<Request['contacts']>[number]): Entry {
    const held = this.#find('contacts', given.external_id)?.fields
    const heldMethods = (held?.methods ?? []) as StoredMethod[]
    const fields = Object.keys(given)
    this.#records.ask('contacts', given.external_id, { fields })
    const parsed = given.methods && this.#readMethods(given, held)
    if (given.methods === undefined || parsed === undefined)
      return this.#entry(
        path,
        { ...held, ...(held && { methods: shownMethods(heldMethods) }), ...given },
        NewContact,
      )
    const digests = parsed.map(({ kind, address }) => digestOf([kind, address]))
    this.#records.ask('contacts', given.external_id, { fields, methods: digests })
    const added = heldMethods.filter(
      ({ id, is_onboarded }) => !is_onboarded && !parsed.some((one) => one.id === id),
    )
    this.#added.push({ external_id: given.external_id, method_ids: added.map(({ id }) => id) })
    const { methods: last = [] } = held ? this.#records.of('contacts', given.external_id) : {}
    const asked = given.methods.map((method, index) => {
      const stored = heldMethods.find(({ id }) => id === parsed[index]?.id)
      const { monthly_test } = stored?.options ?? {}
      const wasRemoved = stored === undefined && last.includes(digests[index] ?? '')
      return { wasRemoved, method: { ...(monthly_test && { monthly_test }), ...method } }
    })
    // A contact must keep some method.
    const kept = asked.filter(({ wasRemoved }) => !wasRemoved)
    const wanted = kept.length + added.length > 0 ? kept : asked
    if (kept.length < asked.length)
      this.#records.notes.push(
        `A method of the contact "${held?.name}" had been removed, and was ` +
          `${wanted === kept ? 'not ' : ''}added again.`,
      )
    const methods = [...wanted.map(({ method }) => method), ...shownMethods(added)]
    if (methods.length > methodsMax)
      this.#refuse(
        path,
        'methods',
        `must be at most ${methodsMax}, including the ${added.length} added otherwise`,
      )
    return this.#entry(path, { ...held, ...given, methods }, NewContact)
  }

  /** Undefined if a method is invalid, which planning reports. */
  #readMethods(given: Fields, held: Fields | undefined) {
    try {
      return readMethods(given, held, this.#around).methods
    } catch (error) {
      if (error instanceof RequestError) return undefined
      throw error
    }
  }

  /** A stored contact's id, or the placeholder of a new one. */
  #contactId(externalId: string): string | undefined {
    const index = this.#request.contacts?.findIndex((one) => one.external_id === externalId) ?? -1
    const listed = index < 0 ? undefined : placeholderOf('contacts', `contacts.${index}`)
    return this.#find('contacts', externalId)?.id ?? listed
  }

  #policies(): Entry[] {
    const { contacts = [], escalation_policy } = this.#request
    const held = this.#find('escalation_policies', policyExternalId)?.fields
    if (!listsPolicy(this.#request)) return []
    const { steps: givenSteps, ...given } = escalation_policy ?? {}
    const heldSteps = (held?.steps ?? []) as PolicyStep[]
    const joining = contacts.filter(({ external_id }) => !held || !this.#find('contacts', external_id))
    const joiningIds = joining.flatMap(({ external_id }) => this.#contactId(external_id) ?? [])
    const last = held === undefined ? [] : this.#lastSteps(heldSteps)
    const asked = givenSteps ? this.#withContactIds(givenSteps) : joinFirstStep(last, joiningIds)
    const steps = givenSteps ? mergeSteps(heldSteps, last, asked) : joinFirstStep(heldSteps, joiningIds)
    this.#records.ask('escalation_policies', policyExternalId, { fields: Object.keys(given), steps: asked })
    if (steps.length > stepsMax)
      this.#refuse(policyPath, 'steps', `must be at most ${stepsMax}, including those added otherwise`)
    for (const id of givenSteps ? contactsOf(asked).difference(contactsOf(steps)) : []) {
      const name = this.#stored.find((one) => one.id === id)?.name
      this.#records.notes.push(
        `The contact "${name}" had been taken out of the policy, and was not put back.`,
      )
    }
    return [
      this.#entry(policyPath, { name: 'Default', external_id: policyExternalId, ...held, ...given, steps }),
    ]
  }

  #lastSteps(held: readonly PolicyStep[]): PolicyStep[] {
    const isOnboarded = (id: string) =>
      this.#stored.some((one) => one.id === id && one.fields.external_id !== null)
    return (
      this.#records.of('escalation_policies', policyExternalId).steps ?? onboardedPartOf(held, isOnboarded)
    )
  }

  #withContactIds(steps: readonly { after_s: number; contacts: string[] }[]): PolicyStep[] {
    return steps.map(({ after_s, contacts }, step) => ({
      after_s,
      contact_ids: contacts.flatMap((externalId, index) => {
        const id = this.#contactId(externalId)
        if (id === undefined)
          this.#refuse(policyPath, `steps.${step}.contacts.${index}`, 'is not the external_id of a contact')
        return id ?? []
      }),
    }))
  }

  /** A repeated speed leaves the interval that the customer has set since. */
  #wish(before: SavedMonitor, { preset, ...given }: NonNullable<Request['monitors']>[number]): Fields {
    const isOther = preset && preset !== presetOf(before.kind, before.wish, this.#level)
    return wishAfter(before, this.#level, { ...given, ...(isOther && { preset }) })
  }

  #monitor(path: string, request: NonNullable<Request['monitors']>[number]): Entry {
    const { target, ...settings } = request
    const { id, fields: stored } = this.#find('monitors', request.external_id) ?? {}
    const wasMoved = target && stored && this.#records.wasMoved(request.external_id, target, stored.target)
    if (wasMoved)
      this.#records.notes.push(`The monitor "${stored.name}" has another target now, and was not moved back.`)
    const given: typeof request = wasMoved ? settings : request
    this.#records.ask('monitors', given.external_id, { fields: Object.keys(given), target: given.target })
    if (stored && !(stored.locked_fields as string[]).includes('external_id'))
      this.#refuse(
        path,
        'external_id',
        `was given to the monitor "${stored.name}" by the customer: use another, or take that one over by ` +
          `setting its external_id with PATCH /v1/monitors/${id}`,
      )
    const held = stored && asEntry(stored as SavedMonitor, this.#level)
    const heldPolicy = this.#find('escalation_policies', policyExternalId)?.id
    const newPolicy =
      listsPolicy(this.#request) && !heldPolicy ? placeholderOf('escalation_policies', policyPath) : undefined
    // A stored monitor without a policy gets one only once, because the customer may have chosen that.
    const escalation_policy_id =
      held?.escalation_policy_id ?? newPolicy ?? (held ? null : (heldPolicy ?? this.#onlyPolicyId))
    const fields: Fields = {
      ...(held
        ? { ...withoutWish({ ...held, ...given }), ...this.#wish(stored as SavedMonitor, given) }
        : given),
      escalation_policy_id,
      labels: this.#labels(path, held, given.labels),
    }
    if (held && given.target) fields.target = mergeTarget(held.target as Fields, given.target)
    return this.#entry(path, fields, NewMonitor)
  }
}
