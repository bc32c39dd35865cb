import { Type } from 'typebox'
import { nameSchemas } from '../names.ts'
import { at, CustomerId, field, Id, Int, oneOf, orNull, Text, Time } from '../schemas.ts'

export const Deletion = Type.Object({
  id: field(Id, 'The id that the customer or contact had', '01a10b26-20b4-7951-9d9d-c9f81818e811'),
  kind: field(oneOf('customer', 'contact'), 'What was deleted', 'contact'),
  name: field(orNull(Text), 'Its last name; null once it is erased', 'Ann Lee'),
  customer_id: field(CustomerId, 'The customer itself, or the owner of the contact'),
  customer_name: field(Text, "That customer's name", 'Acme'),
  deleted_at: field(Time, 'When it was deleted', at('15:57:02.460')),
  state: field(
    oneOf('kept', 'waiting', 'erasing', 'erased'),
    'What has become of its history. An erasure is `waiting` until the alerts that involve it have ended',
    'kept',
  ),
  erased_at: field(orNull(Time), 'When the erasure was finished', null),
  kept_records: field(
    Int,
    'How many records from before version 0.9 may still name it. They do not say whom they mean, so the ' +
      'erasure has left them alone',
    0,
  ),
})

const Addresses = (description: string, example: string[]) => field(Type.Array(Text), description, example)

export const Leftovers = Type.Object({
  command: field(
    orNull(Text),
    "Shell commands for root on each of the customer's mail servers. They remove its addresses and its " +
      'reporters, and nothing that others use. Null if there is nothing to remove',
    "sh -c '…' install.sh https://mailscout.example --leave …",
  ),
  responder_addresses: Addresses('The addresses of its round trips, past and present', [
    'scout@acme.example',
  ]),
  forward_addresses: Addresses('The addresses whose forwarding rules are to be deleted', []),
  shared_addresses: Addresses('Left out of the above, because another customer still tests them', []),
  reporters: field(Int, 'How many reporters the command recognizes', 1),
})

nameSchemas({ Deletion, Leftovers })
