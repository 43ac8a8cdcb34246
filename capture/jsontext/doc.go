// Package jsontext appends JSON fragments to a byte slice. It is used for events, EVE records and alerts, because an
// encoder based on reflection costs five times as much, and invalid UTF-8 from the wire must be written as Suricata
// writes it.
//
// The package knows no schema. Keys are assumed to need no escaping, unless they are written by Text.
package jsontext
