// Package snmp receives SNMP traps and informs (v1, v2c, v3), and polls devices.
//
// Each event has the line "sender trap name=value …" for full-text search, and one field for each value, named as in
// the common MIBs or by its OID.
package snmp
