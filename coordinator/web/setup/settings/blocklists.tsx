import { Entries } from '../../forms/entries.tsx'
import { Field, useField } from '../../forms/fields.tsx'
import { Folded } from '../../forms/layout.tsx'
import type { FieldSection } from './section.ts'

const knownLists = {
  'bl.spamcop.net': 'SpamCop',
  'bl.mailspike.net': 'Mailspike',
  'hostkarma.junkemailfilter.com': 'Hostkarma',
  'all.spamrats.com': 'SpamRATS',
  'zen.spamhaus.org': 'Spamhaus (free for non-commercial use only)',
}

/** Each box adds or removes the list's entry below. */
function KnownLists() {
  const { value = [], set } = useField({ name: 'blocklists' })
  const entries = value as { zone?: string }[]
  const has = (zone: string) => entries.some((entry) => entry.zone === zone)
  const toggle = (zone: string) =>
    set(
      has(zone)
        ? entries.filter((entry) => entry.zone !== zone)
        : [...entries.filter((entry) => entry.zone), { zone }],
    )
  return (
    <fieldset class="field field-wide">
      <legend>Well-known lists</legend>
      <div class="choices">
        {Object.entries(knownLists).map(([zone, name]) => (
          <label key={zone} class="check">
            <input type="checkbox" checked={has(zone)} onChange={() => toggle(zone)} />
            {name}
          </label>
        ))}
      </div>
    </fieldset>
  )
}

export const blocklists: FieldSection = {
  path: 'blocklists',
  member: 'blocklists',
  title: 'Blocklists',
  about:
    "The DNS blocklists that sending addresses are looked up in. Read a list's " +
    'terms of use before you add it.',
  value: ({ blocklists }) => blocklists.map(({ zone }) => zone).join(', '),
  Fields: () => (
    <>
      <KnownLists />
      <Folded title="Other lists, keys and codes">
        <Entries name="blocklists" one="blocklist" blank={{}}>
          {(entry) => (
            <>
              <Field
                name={`${entry}.zone`}
                label="Zone"
                hint={
                  'For example bl.spamcop.net. zen.spamhaus.org is free only for non-commercial use, and ' +
                  'refuses public resolvers. With a key, use zen.dq.spamhaus.net.'
                }
              />
              <Field
                name={`${entry}.secret`}
                label="Access key (optional)"
                hint="For a list that wants one in front of its zone"
              />
              <Field
                name={`${entry}.codes`}
                label="Codes that mean a listing (optional)"
                hint={
                  'As in Postfix: 127.0.0.[2;4..7]. Those of Spamhaus, Abusix, Hostkarma, Mailspike and ' +
                  'SpamRATS are built in. For other lists the default is 127.0.0.[2..127].'
                }
              />
            </>
          )}
        </Entries>
      </Folded>
    </>
  ),
}
