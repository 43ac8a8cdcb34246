package field

import (
	"fengsui/capture/flow"
	ntpproto "fengsui/capture/proto/ntp"
)

// ntp returns the rule keywords of NTP. Each has a single value, so Get fails for an index i above 0. Need is
// the progress that the parser must reach before a keyword can be read, and Words are names that rules may use for
// numbers.
func ntp() Protocol {
	number := func(name string, words map[string]uint64, get func(t *ntpproto.Transaction) (uint8, bool)) Number {
		return Number{
			Names: []string{name},
			Dirs:  Both,
			Need:  After(ntpproto.Done),
			Max:   255,
			Words: words,
			Get: func(v *View, i int) (uint64, bool) {
				t, ok := v.Tx.(*ntpproto.Transaction)
				if !ok || i > 0 || !t.Readable {
					return 0, false
				}
				x, ok := get(t)
				return uint64(x), ok
			},
		}
	}
	modes := map[string]uint64{}
	for m := range uint8(8) {
		modes[ntpproto.ModeName(m)] = uint64(m)
	}
	return Protocol{
		App: flow.AppNTP,
		Buffers: []Buffer{{
			Names: []string{"ntp.reference_id"},
			Dirs:  Both,
			Need:  After(ntpproto.Done),
			Get: func(v *View, i int, _ []byte) ([]byte, bool) {
				t, ok := v.Tx.(*ntpproto.Transaction)
				if !ok || i > 0 || !t.IsTimeMessage() {
					return nil, false
				}
				return t.ReferenceID, true
			},
		}},
		Numbers: []Number{
			number("ntp.version", nil, func(t *ntpproto.Transaction) (uint8, bool) { return t.Version, true }),
			number("ntp.mode", modes, func(t *ntpproto.Transaction) (uint8, bool) { return t.Mode, true }),
			number("ntp.stratum", nil, func(t *ntpproto.Transaction) (uint8, bool) {
				return t.Stratum, t.IsTimeMessage()
			}),
		},
		Events: ntpproto.Anomalies,
	}
}
