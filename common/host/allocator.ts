/** Variables that make glibc return freed memory to the system. Other C libraries ignore them. */
export const allocatorSettings = {
  // Otherwise it keeps a separate pool for each thread.
  MALLOC_ARENA_MAX: '2',
  // Otherwise one large buffer raises both limits for good, up to 32 and 64 MB.
  MALLOC_MMAP_THRESHOLD_: String(2 ** 20),
  MALLOC_TRIM_THRESHOLD_: String(2 * 2 ** 20),
}
