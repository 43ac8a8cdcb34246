<template>
  <svg width="24" height="26" viewBox="0 0 24 26" aria-hidden="true">
    <path
      d="M12 0c2.800 3.200 4.600 5 4.600 7.800a4.600 4.600 0 0 1-9.200 0C7.400 5.200 10.200 3.600 12 0z"
      fill="#de6a12"
    />
    <path
      d="M5 13h14M6.500 16.500h11l1.200 8.500H5.300zM8 20h8M8.500 13v3M15.500 13v3"
      fill="none"
      stroke="currentColor"
      stroke-width="1.800"
    />
  </svg>
</template>
