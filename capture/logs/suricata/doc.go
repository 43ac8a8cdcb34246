// Package suricata reads the EVE files of an external Suricata sensor. Its alerts are stored as third-party alerts, and
// its flows and transactions as ordinary traffic events.
package suricata
