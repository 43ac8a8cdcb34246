import { shallowRef } from 'vue'
import { i18n } from '.'
import { client, quiet } from '../api/client'

/* The node writes its messages in English, and has their Chinese in its catalogue. They are asked for when a page first shows them. */

const batchMax = 200
const batchLengthMax = 20_000 // characters; each takes at most 6 of the route's 128 KiB
const lengthMax = 4096 // the node does not translate a longer text
const cacheMax = 20_000
const retryAfter = 15_000

/** A text that has been asked for stands for itself until the answer is there. */
const cache = new Map<string, string>()
const answers = shallowRef(0)
const waiting: string[] = []
let asking = false

function nextBatch(): string[] {
  let length = 0
  const over = waiting.findIndex((text, i) => i === batchMax || (length += text.length) > batchLengthMax)
  return waiting.splice(0, over < 0 ? waiting.length : over)
}

async function ask() {
  while (waiting.length) {
    const messages = nextBatch()
    const answer = await client.POST('/api/v1/translations', { body: { messages }, headers: { ...quiet, 'Accept-Language': 'zh' } }).catch(() => undefined)
    const translated = answer?.data?.messages
    if (translated) {
      messages.forEach((text, i) => cache.set(text, translated[i] ?? text))
      answers.value++
    } else {
      setTimeout(() => messages.forEach((text) => cache.delete(text)), retryAfter)
    }
  }
  asking = false
}

/** A message of the node in the reader's language. Call it in a template or a computed value, and never with a user's text. */
export function translateServerText(text = ''): string {
  if (i18n.global.locale.value !== 'zh' || text.length > lengthMax || !/[a-z]{2}/i.test(text)) return text
  void answers.value
  const known = cache.get(text)
  if (known !== undefined) return known
  if (cache.size >= cacheMax) cache.clear()
  cache.set(text, text)
  waiting.push(text)
  if (!asking) setTimeout(ask) // after the page has named all that it shows
  asking = true
  return text
}
