// Package wef is a collector for Windows Event Forwarding: source-initiated subscriptions of WS-Management (DSP0226,
// MS-WSMV) over HTTPS.
//
// A host authenticates with its certificate, enumerates the subscriptions, and delivers events as XML. Events are
// acknowledged once they are on disk, and the host's bookmark is stored with them, so the host's own logs act as the
// buffer. A host may send events only for the computer that its certificate names.
//
// Kerberos and compression are not supported.
package wef
