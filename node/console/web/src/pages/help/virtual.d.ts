declare module 'virtual:manual' {
  export const pages: Map<string, () => Promise<{ default: import('./parts').Part[] }>>
  export const pictures: Map<string, string>
}
