// Package browser opens one page in a Chromium that has no network access.
//
// Each page load has its own browser process, which is confined (node/infra/sandbox) and controlled through two pipes.
// The page's requests are intercepted and fetched by the node, through the guard of package fetch. Traffic that escapes
// interception (WebSocket, WebRTC, an exploit's own sockets) finds only an empty network namespace.
//
// A page load is limited in time, memory, requests and bytes. All its results are untrusted input.
package browser
