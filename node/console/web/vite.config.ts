import vue from '@vitejs/plugin-vue'
import { defineConfig } from 'vite'
import { manual } from './manual.ts'
import { maps } from './maps.ts'

// The node (the Go server) embeds the build output in its binary. In development, Vite serves the pages and forwards
// API calls to a running node. The plugins `maps` and `manual` bundle the built-in maps and the documentation.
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
