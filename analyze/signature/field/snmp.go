package field

import (
	"math"

	"fengsui/capture/flow"
	snmpproto "fengsui/capture/proto/snmp"
)

// snmp returns the rule keywords of SNMP. Each has a single value, so Get fails for an index i above 0. Need is the
// parser progress from which a keyword is evaluated, and Words lists the names that may stand for numbers.
func snmp() Protocol {
	buffer := func(name string, get func(t *snmpproto.Transaction) []byte) Buffer {
		return Buffer{
			Names: []string{name},
			Dirs:  Both,
			Need:  After(snmpproto.Done),
			Get: func(v *View, i int, _ []byte) ([]byte, bool) {
				t, ok := v.Tx.(*snmpproto.Transaction)
				if !ok || i > 0 {
					return nil, false
				}
				b := get(t)
				return b, b != nil
			},
		}
	}
	number := func(name string, get func(t *snmpproto.Transaction) (uint8, bool)) Number {
		return Number{
			Names: []string{name},
			Dirs:  Both,
			Need:  After(snmpproto.Done),
			Max:   math.MaxUint32,
			Get: func(v *View, i int) (uint64, bool) {
				t, ok := v.Tx.(*snmpproto.Transaction)
				if !ok || i > 0 {
					return 0, false
				}
				n, ok := get(t)
				return uint64(n), ok
			},
		}
	}
	trap := number("snmp.trap_type", func(t *snmpproto.Transaction) (uint8, bool) {
		return uint8(t.TrapType), t.HasPDU && t.PDU == snmpproto.TrapV1
	})
	trap.Max, trap.Words = math.MaxUint8, map[string]uint64{ // RFC 1157 4.1.6
		"coldstart":             0,
		"warmstart":             1,
		"linkdown":              2,
		"linkup":                3,
		"authenticationfailure": 4,
		"egpneighborloss":       5,
		"enterprisespecific":    6,
	}
	return Protocol{
		App: flow.AppSNMP,
		Buffers: []Buffer{
			buffer("snmp.community", func(t *snmpproto.Transaction) []byte { return t.Community }),
			buffer("snmp.usm", func(t *snmpproto.Transaction) []byte { return t.User }),
		},
		Numbers: []Number{
			number("snmp.version", func(t *snmpproto.Transaction) (uint8, bool) { return t.Version, t.Version != 0 }),
			number("snmp.pdu_type", func(t *snmpproto.Transaction) (uint8, bool) { return t.PDU, t.HasPDU }),
			trap,
		},
		Events: snmpproto.Anomalies,
	}
}
