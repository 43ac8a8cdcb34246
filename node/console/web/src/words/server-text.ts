import { shallowRef } from 'vue'
import { i18n } from '.'
import { client, backgroundHeaders } from '../api/client'

/*
 * The node writes its messages in English and has their Chinese translations in its catalogue. A translation is fetched when a page first shows the
 * message.
 */

const batchMax = 200
const batchLengthMax = 20_000 // characters; each takes at most 6 of the route's 128 KiB
const lengthMax = 4096 // the node does not translate a longer text
const cacheMax = 20_000
const retryAfter = 15_000

/** Translations by English text. A requested text maps to itself until its translation arrives. */
const cache = new Map<string, string>()
const cacheVersion = shallowRef(0)
const queue: string[] = []
let inFlight = false

function nextBatch(): string[] {
  let length = 0
  const over = queue.findIndex((text, i) => i === batchMax || (length += text.length) > batchLengthMax)
  return queue.splice(0, over < 0 ? queue.length : over)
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
      setTimeout(() => messages.forEach((text) => cache.delete(text)), retryAfter)
    }
  }
  inFlight = false
}

/** Returns a message of the node in the user's language. Call it in a template or a computed value, and never with a user's text. */
export function translateServerText(text = ''): string {
  if (i18n.global.locale.value !== 'zh' || text.length > lengthMax || !/[a-z]{2}/i.test(text)) return text
  void cacheVersion.value
  const known = cache.get(text)
  if (known !== undefined) return known
  if (cache.size >= cacheMax) cache.clear()
  cache.set(text, text)
  queue.push(text)
  if (!inFlight) setTimeout(flushQueue) // after the page has queued all its texts
  inFlight = true
  return text
}
