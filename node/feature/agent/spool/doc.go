// Package spool buffers an agent's events on disk between check-ins, even for weeks without one.
//
// The size is limited. Logs, which their own files retain, are held back once the spool is half full. The other half is
// reserved for kernel events, which cannot be read again. When that is full too, the newest events are dropped and
// counted. All methods are safe for concurrent use.
package spool
