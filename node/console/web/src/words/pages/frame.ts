import type { Words } from '..'

export default {
  frame: {
    more: ['更多', 'More'],
    less: ['收起', 'Less'],
  },
} satisfies Words
