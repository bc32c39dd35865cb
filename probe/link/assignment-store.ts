/** Stores assignments on disk: the current manifest, and its chunks by hash. */
import type { Store } from '../store.ts'

export type AssignmentStore = {
  manifest(): { jws: string; acceptedMs: number } | undefined
  chunks(): { hash: string; jws: string }[]
  saveChunk(hash: string, jws: string): void
  forgetChunk(hash: string): void
  /** Replaces the manifest and deletes the chunks that it does not list, in one transaction. */
  swap(next: { jws: string; acceptedMs: number; chunkHashes: readonly string[] }): void
}

export function createAssignmentStore(store: Store): AssignmentStore {
  const { database } = store
  database.exec(`
    CREATE TABLE IF NOT EXISTS order_manifest (
      one INTEGER PRIMARY KEY CHECK (one = 1),
      jws TEXT NOT NULL,
      accepted_ms INTEGER NOT NULL
    );
    CREATE TABLE IF NOT EXISTS order_pages (hash TEXT PRIMARY KEY, jws TEXT NOT NULL);
  `)
  const selectManifest = database.prepare('SELECT jws, accepted_ms FROM order_manifest')
  const selectChunks = database.prepare('SELECT hash, jws FROM order_pages')
  const selectHashes = database.prepare('SELECT hash FROM order_pages')
  const insertChunk = database.prepare(
    'INSERT INTO order_pages (hash, jws) VALUES (?, ?) ON CONFLICT (hash) DO NOTHING',
  )
  const deleteChunk = database.prepare('DELETE FROM order_pages WHERE hash = ?')
  const replaceManifest = database.prepare(
    'INSERT OR REPLACE INTO order_manifest (one, jws, accepted_ms) VALUES (1, ?, ?)',
  )

  return {
    manifest() {
      const row = selectManifest.get()
      return row === undefined ? undefined : { jws: String(row.jws), acceptedMs: Number(row.accepted_ms) }
    },
    chunks: () => selectChunks.all().map((row) => ({ hash: String(row.hash), jws: String(row.jws) })),
    saveChunk(hash, jws) {
      store.transaction(() => insertChunk.run(hash, jws))
    },
    forgetChunk(hash) {
      deleteChunk.run(hash)
    },
    swap({ jws, acceptedMs, chunkHashes }) {
      store.transaction(() => {
        replaceManifest.run(jws, acceptedMs)
        const keep = new Set(chunkHashes)
        for (const row of selectHashes.all())
          if (!keep.has(String(row.hash))) deleteChunk.run(String(row.hash))
      })
    },
  }
}
