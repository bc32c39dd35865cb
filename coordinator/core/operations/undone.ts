/** A restored database cannot know what happened after its backup, so these are kinds of change. */
export const undoneByRestore = [
  'Deleted customers, contacts and monitors are back, and are tested and alerted. Delete them again.',
  'Names, numbers and addresses that were erased from the history are back. Erase them again.',
  'API keys, sessions, people, probes, reporters and status page links that were revoked work again. ' +
    'Revoke them once more.',
  'Changed passwords, settings, policies, pauses and maintenance windows are as they were. Redo them.',
  'Customers, monitors, contacts, keys and probes that were added are gone. Add them again.',
  'Results, incidents and audit log entries are lost. That time counts as unobserved.',
  'An incident that was open may alert again.',
]
