import { ref } from 'vue'

const narrow = matchMedia('(max-width: 700px)')

/** Whether the screen is phone-sized, for decisions that CSS cannot make. */
export const phone = ref(narrow.matches)
narrow.addEventListener('change', () => (phone.value = narrow.matches))
