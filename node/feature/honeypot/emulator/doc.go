// Package emulator emulates services for a honeypot: SSH, a web login, SMB, Redis and MySQL. It implements enough of
// each protocol for real clients and scanners to continue, and reports their actions as transcript lines.
//
// Nothing is really executed: it runs no commands, stores no files and makes no connections. Passwords other than
// well-known ones are reported only by their length, because they may be stolen, or belong to a user who mistyped an
// address.
//
// It runs in the sandboxed process of package child, which also limits how long a connection lasts.
package emulator
