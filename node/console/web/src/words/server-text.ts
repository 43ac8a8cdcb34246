import { shallowRef } from 'vue'
import { i18n } from '.'
import { client, backgroundHeaders } from '../api/client'

// The node writes its messages in English and has their Chinese translations in its catalogue. A translation is fetched
// when a page first shows the message.

const maxBatchTexts = 200
const maxBatchCharacters = 20_000 // a request may have 128 KiB, and a character takes at most 6 bytes in JSON
const maxTextLength = 4096 // the node does not translate a longer text
const maxCachedTexts = 20_000
const retryAfterMs = 15_000

/** Translations by English text. A requested text maps to itself until its translation arrives. */
const cache = new Map<string, string>()
/** The cache is not reactive. This counter changes instead when translations arrive. */
const cacheVersion = shallowRef(0)
const queue: string[] = []
let inFlight = false

const hasEnglishWord = (text: string) => /[a-z]{2}/i.test(text)

/** Removes as many texts from the queue as fit in one request, and returns them. */
function nextBatch(): string[] {
  let count = 0
  let characters = 0
  for (const text of queue) {
    characters += text.length
    if (count === maxBatchTexts || characters > maxBatchCharacters) break
    count++
  }
  return queue.splice(0, count)
}

async function flushQueue() {
  while (queue.length) {
    const messages = nextBatch()
    const answer = await client
      .POST('/api/v1/translations', { body: { messages }, headers: { ...backgroundHeaders, 'Accept-Language': 'zh' } })
      .catch(() => undefined)
    const translated = answer?.data?.messages
    if (translated) {
      messages.forEach((text, i) => cache.set(text, translated[i] ?? text))
      cacheVersion.value++
    } else {
      // Once a text has left the cache, its next use requests it again.
      setTimeout(() => messages.forEach((text) => cache.delete(text)), retryAfterMs)
    }
  }
  inFlight = false
}

/**
 * Returns a message of the node in the user's language. Call it in a template or a computed value, so that the result
 * updates when the translation arrives. Never pass it text that a user wrote.
 */
export function translateServerText(text = ''): string {
  if (i18n.global.locale.value !== 'zh' || text.length > maxTextLength || !hasEnglishWord(text)) return text
  void cacheVersion.value // makes the caller depend on the counter
  const known = cache.get(text)
  if (known !== undefined) return known
  if (cache.size >= maxCachedTexts) cache.clear()
  cache.set(text, text)
  queue.push(text)
  if (!inFlight) setTimeout(flushQueue) // after the page has queued all its texts
  inFlight = true
  return text
}
