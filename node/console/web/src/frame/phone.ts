import { ref } from 'vue'

const narrow = matchMedia('(max-width: 700px)')

/** Whether the screen is a phone's, for what a style sheet cannot decide. */
export const phone = ref(narrow.matches)
narrow.addEventListener('change', () => (phone.value = narrow.matches))
