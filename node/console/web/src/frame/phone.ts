import { ref } from 'vue'

const narrow = matchMedia('(max-width: 700px)')

/** Whether the screen is phone-sized, for decisions that CSS cannot make. */
export const isPhone = ref(narrow.matches)
narrow.addEventListener('change', () => (isPhone.value = narrow.matches))
