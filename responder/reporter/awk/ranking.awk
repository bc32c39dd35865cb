# ---- sorting, which POSIX awk lacks ----------------------------------------------------------------------

# Puts the keys with the highest scores into best[1…], the highest first, and returns how many.
function rank(score, most, best,   heap, size, key, at, count) {
  for (key in score) heap[++size] = key
  for (at = int(size / 2); at > 0; at--) sink(heap, size, at, score)
  while (size > 0 && count < most) {
    best[++count] = heap[1]
    heap[1] = heap[size--]
    sink(heap, size, 1, score)
  }
  return count + 0
}

function sink(heap, size, at, score,   key, child) {
  for (key = heap[at]; (child = at * 2) <= size; at = child) {
    if (child < size && score[heap[child + 1]] > score[heap[child]]) child++
    if (score[heap[child]] <= score[key]) break
    heap[at] = heap[child]
  }
  heap[at] = key
}
