import { Entries, Field } from '../../forms/fields.tsx'
import type { Section } from './section.ts'

export const blocklists: Section = {
  path: 'blocklists',
  member: 'blocklists',
  title: 'Blocklists',
  about:
    "The DNS blocklists that sending addresses are looked up in. Read a list's " +
    'terms of use before you add it.',
  blank: () => [{}],
  value: ({ blocklists }) => blocklists.map(({ zone }) => zone).join(', '),
  Fields: () => (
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
          <Field name={`${entry}.secret`} label="Access key (optional)" />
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
  ),
}
