import type { Static } from 'typebox'
import { Contact, ContactChange, NewContact } from '../../contract/alerts/contacts.ts'
import { customerOf } from '../../manage/actor.ts'
import {
  changeContact,
  createContact,
  readNumbers,
  removeContact,
  type SavedContact,
} from '../../manage/alerts/contacts.ts'
import { findContact, listContacts } from '../../store/alerts/contacts.ts'
import { type ApiContext, type ApiServer, read } from '../context.ts'
import { resourceRoutes } from '../resource.ts'
import { showDestination } from './destination-view.ts'
import { appliesAtOnce } from './escalation-policies.ts'

export function registerContacts(app: ApiServer, context: ApiContext): void {
  const show = ({ methods, ...contact }: SavedContact): Static<typeof Contact> => ({
    ...contact,
    methods: methods.map((method) => showDestination(method, context.settings)),
  })
  const routes = resourceRoutes(app, context, {
    path: 'contacts',
    name: 'contact',
    Shown: Contact,
    view: () => show,
  })
  routes.list({ summary: 'List contacts' }, listContacts)
  routes.show({ summary: 'Show a contact' }, findContact)
  routes.create(
    {
      summary: 'Create a contact',
      body: NewContact,
      async prepare(actor, { customer_id, methods }) {
        const whose = customerOf(actor, customer_id)
        await read(context, whose, (sql) => readNumbers(sql, whose, methods))
      },
    },
    createContact,
  )
  routes.change(
    {
      summary: 'Change a contact',
      description: `\`methods\` replaces all methods. ${appliesAtOnce}`,
      body: ContactChange,
    },
    changeContact,
  )
  routes.remove(
    { summary: 'Delete a contact', description: 'Rejected while an escalation policy uses the contact.' },
    removeContact,
  )
}
