// Package console is the web server for users. It serves the console's pages and the API on one port, over TLS 1.3 or
// TLCP.
//
// It handles the listener, address restrictions, rate limits, browser security headers, and the extraction of a
// request's credentials (a cookie, a token or an SM2 certificate). Accounts belong to node/auth/user, and authorization
// to node/api.
//
// Plain HTTP is served only on loopback.
//
// A Server handles any number of clients concurrently. Run blocks.
package console
