import vue from '@vitejs/plugin-vue'
import { defineConfig } from 'vite'
import { manual } from './manual.ts'
import { maps } from './maps.ts'

// The node embeds what is built here. In development the pages come from here and the calls go to a node on this machine.
export default defineConfig({
  plugins: [vue(), maps(), manual()],
  build: {
    outDir: '../dist',
    emptyOutDir: false,
    assetsInlineLimit: 0,
    chunkSizeWarningLimit: 700,
    reportCompressedSize: false,
  },
  server: { proxy: { '/api': { target: process.env.FENGSUI_CONSOLE ?? 'http://127.0.0.1:8443' } } },
})
