/** Compares what is stored with what earlier requests left, and words the notes about it. No I/O. */
import { isDeepStrictEqual } from 'node:util'
import { targetKey } from '../../../../manage/monitors/target-identity.ts'
import { type Fields, type List, nouns, type Stored } from '../../core/entries.ts'
import { digestOf, type OnboardingRecord, type RecordedObject } from '../../core/onboarding-record.ts'
import type { PlanStep } from '../plan.ts'

type Target = Parameters<typeof targetKey>[0]

/** What a request says about one object. `fields` are the names of those that it sets. */
type Asked = Pick<OnboardingRecord, 'methods' | 'steps'> & { fields: string[]; target?: Fields | undefined }

/** These are merged with the customer's changes, so a request never restores them. */
const mergedFields = ['external_id', 'steps', 'methods', 'labels']

const destinationOf = (target: unknown): string => digestOf(targetKey(target as Target))
const keyOf = (list: List, externalId: unknown): string => `${list} ${externalId}`

export class Records {
  readonly notes: string[] = []
  readonly #before: Map<string, OnboardingRecord>
  readonly #asked = new Map<string, Asked>()

  constructor(recorded: readonly RecordedObject[]) {
    this.#before = new Map(
      recorded.map(({ list, external_id, record }) => [keyOf(list, external_id), record]),
    )
  }

  of = (list: List, externalId: string): OnboardingRecord => this.#before.get(keyOf(list, externalId)) ?? {}

  ask(list: List, externalId: string, asked: Asked): void {
    this.#asked.set(keyOf(list, externalId), asked)
  }

  /** The request names the same destination as the last, and the monitor has been moved since. */
  wasMoved(externalId: string, given: unknown, stored: unknown): boolean {
    const { target } = this.of('monitors', externalId)
    return target?.asked === destinationOf(given) && target.stored !== destinationOf(stored)
  }

  /** Notes what these steps bring back, or write over a change that was made since the last request. */
  noteRestored(steps: readonly PlanStep[]): void {
    for (const { list, name, fields, before, differences } of steps) {
      const record = this.#before.get(keyOf(list, fields.external_id ?? before?.external_id))
      if (record === undefined) continue
      const what = `The ${nouns[list]} "${name}"`
      if (before === undefined) {
        this.notes.push(`${what} had been deleted, and was created again.`)
        continue
      }
      const written = new Set(differences.map(({ field }) => field.split('.')[0]))
      const restored = Object.entries(record.fields ?? {}).flatMap(([field, digest]) =>
        written.has(field) && digestOf(before[field]) !== digest ? field : [],
      )
      if (restored.length > 0)
        this.notes.push(`${what} had been changed, and this request has restored its ${restored.join(', ')}.`)
    }
  }

  /** The records that differ afterwards. `idOf` replaces the placeholder of a new contact. */
  changed(stored: readonly Stored[], idOf: (contactId: string) => string): RecordedObject[] {
    return stored.flatMap(({ list, fields }) => {
      const external_id = String(fields.external_id)
      const asked = this.#asked.get(keyOf(list, external_id))
      if (asked === undefined) return []
      const before = this.#before.get(keyOf(list, external_id))
      const digests = asked.fields.flatMap((name) =>
        mergedFields.includes(name) ? [] : [[name, digestOf(fields[name])]],
      )
      const { methods, steps, target } = asked
      const record: OnboardingRecord = {
        ...before,
        fields: { ...before?.fields, ...Object.fromEntries(digests) },
        ...(methods && { methods }),
        ...(steps && { steps: steps.map((step) => ({ ...step, contact_ids: step.contact_ids.map(idOf) })) }),
        ...(target && { target: { asked: destinationOf(target), stored: destinationOf(fields.target) } }),
      }
      return isDeepStrictEqual(record, before) ? [] : { list, external_id, record }
    })
  }
}
