package field

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"fengsui/capture/flow"
	enipproto "fengsui/capture/proto/enip"
)

// enipPDU returns the EtherNet/IP message sent by the view's side, or nil.
func enipPDU(v *View) *enipproto.PDU {
	if t, ok := v.Tx.(*enipproto.Transaction); ok {
		return t.PDUs[v.Dir]
	}
	return nil
}

// enipNumber defines a numeric keyword with one value per message. names lists its spellings, separated by spaces.
// limit is the largest value that a rule may name, and namedValues holds the words that a rule may use instead of
// numbers.
//
// Like all keywords in this file, it applies in both directions (Dirs), once the message is completely parsed (Need).
// The engine calls Get with i = 0, 1, … until Get reports that there is no further value.
func enipNumber(
	names string,
	limit uint64,
	namedValues map[string]uint64,
	get func(p *enipproto.PDU) (uint64, bool),
) Number {
	return Number{
		Names: strings.Fields(names),
		Dirs:  Both,
		Need:  After(enipproto.Done),
		Max:   limit,
		Words: namedValues,
		Get: func(v *View, i int) (uint64, bool) {
			p := enipPDU(v)
			if p == nil || i > 0 {
				return 0, false
			}
			return get(p)
		},
	}
}

// enipIdentity defines a number taken from a device's description of itself in a ListIdentity response.
func enipIdentity(name string, limit uint64, get func(identity *enipproto.Identity) uint64) Number {
	return enipNumber(name, limit, nil, func(p *enipproto.PDU) (uint64, bool) {
		if p.Identity == nil {
			return 0, false
		}
		return get(p.Identity), true
	})
}

// enipCIP defines a numeric keyword that may have several values in each CIP message. One EtherNet/IP message may carry
// several CIP messages, and i counts through the values of all of them.
func enipCIP(name string, limit uint64, get func(m *enipproto.CIP) []uint32) Number {
	return Number{
		Names: []string{name},
		Dirs:  Both,
		Need:  After(enipproto.Done),
		Max:   limit,
		Get: func(v *View, i int) (uint64, bool) {
			p := enipPDU(v)
			if p == nil {
				return 0, false
			}
			for k := range p.CIP {
				list := get(&p.CIP[k])
				if i < len(list) {
					return uint64(list[i]), true
				}
				i -= len(list)
			}
			return 0, false
		},
	}
}

// enipBytes defines a buffer for an optional text of a message.
func enipBytes(name string, get func(p *enipproto.PDU) []byte) Buffer {
	return Buffer{
		Names: []string{name},
		Dirs:  Both,
		Need:  After(enipproto.Done),
		Get: func(v *View, i int, _ []byte) ([]byte, bool) {
			p := enipPDU(v)
			if p == nil || i > 0 {
				return nil, false
			}
			b := get(p)
			return b, b != nil
		},
	}
}

// parseCIPService parses service[,class[,attribute]]. A service without a class matches both requests and responses.
func parseCIPService(value string) (func(v *View) bool, error) {
	parts := strings.Split(value, ",")
	if len(parts) > 3 {
		return nil, fmt.Errorf("want service, class and attribute at most, not %q", value)
	}
	// A service code has seven bits; the eighth marks a response.
	limits := [...]uint64{math.MaxUint8 >> 1, math.MaxUint16, math.MaxUint16}
	var want []uint32
	for i, s := range parts {
		x, err := strconv.ParseUint(strings.TrimSpace(s), 10, 32)
		if err != nil || x > limits[i] {
			return nil, fmt.Errorf("%q is not a number up to %d", strings.TrimSpace(s), limits[i])
		}
		want = append(want, uint32(x))
	}
	const service, class, attribute = 0, 1, 2 // indexes into want
	hasClass, hasAttribute := len(want) > class, len(want) > attribute
	return func(v *View) bool {
		p := enipPDU(v)
		if p == nil {
			return false
		}
		for i := range p.CIP {
			m := &p.CIP[i]
			if uint32(m.Service) != want[service] {
				continue
			}
			if hasClass && m.Answer { // the class is in the request path, which responses lack
				continue
			}
			if hasClass && !slices.Contains(m.Classes, want[class]) {
				continue
			}
			if !hasAttribute || slices.Contains(m.Attributes, want[attribute]) {
				return true
			}
		}
		return false
	}, nil
}

func enip() Protocol {
	commands := map[string]uint64{}
	statuses := map[string]uint64{}
	for k, w := range enipproto.CommandNames {
		commands[w] = uint64(k)
	}
	for k, w := range enipproto.StatusNames {
		statuses[w] = uint64(k)
	}
	return Protocol{
		App: flow.AppENIP,
		Buffers: []Buffer{
			enipBytes("enip.product_name", func(p *enipproto.PDU) []byte {
				if p.Identity == nil {
					return nil
				}
				return p.Identity.Name
			}),
			enipBytes("enip.service_name", func(p *enipproto.PDU) []byte { return p.ServiceName }),
		},
		Numbers: []Number{
			enipNumber("enip_command enip.command", math.MaxUint16, commands, func(p *enipproto.PDU) (uint64, bool) {
				return uint64(p.Command), true
			}),
			enipNumber("enip.status", math.MaxUint32, statuses, func(p *enipproto.PDU) (uint64, bool) {
				return uint64(p.Status), true
			}),
			enipNumber("enip.protocol_version", math.MaxUint16, nil, func(p *enipproto.PDU) (uint64, bool) {
				return uint64(p.Version), p.HasVersion
			}),
			enipNumber("enip.capabilities", math.MaxUint16, nil, func(p *enipproto.PDU) (uint64, bool) {
				return uint64(p.Capabilities), p.HasService // only the service item of ListServices has capabilities
			}),
			enipIdentity("enip.revision", math.MaxUint16, func(identity *enipproto.Identity) uint64 {
				return uint64(identity.Revision)
			}),
			enipIdentity("enip.identity_status", math.MaxUint16, func(identity *enipproto.Identity) uint64 {
				return uint64(identity.Status)
			}),
			enipIdentity("enip.state", math.MaxUint8, func(identity *enipproto.Identity) uint64 {
				return uint64(identity.State)
			}),
			enipIdentity("enip.serial", math.MaxUint32, func(identity *enipproto.Identity) uint64 {
				return uint64(identity.Serial)
			}),
			enipIdentity("enip.product_code", math.MaxUint16, func(identity *enipproto.Identity) uint64 {
				return uint64(identity.ProductCode)
			}),
			enipIdentity("enip.device_type", math.MaxUint16, func(identity *enipproto.Identity) uint64 {
				return uint64(identity.DeviceType)
			}),
			enipIdentity("enip.vendor_id", math.MaxUint16, func(identity *enipproto.Identity) uint64 {
				return uint64(identity.Vendor)
			}),
			enipCIP("enip.cip_attribute", math.MaxUint32, func(m *enipproto.CIP) []uint32 { return m.Attributes }),
			enipCIP("enip.cip_instance", math.MaxUint32, func(m *enipproto.CIP) []uint32 { return m.Instances }),
			enipCIP("enip.cip_class", math.MaxUint32, func(m *enipproto.CIP) []uint32 { return m.Classes }),
			enipCIP("enip.cip_status", math.MaxUint8, func(m *enipproto.CIP) []uint32 {
				if !m.Answer {
					return nil
				}
				return []uint32{uint32(m.Status)}
			}),
			enipCIP("enip.cip_extendedstatus", math.MaxUint16, func(m *enipproto.CIP) []uint32 {
				list := make([]uint32, len(m.Extended))
				for i, x := range m.Extended {
					list[i] = uint32(x)
				}
				return list
			}),
		},
		// Tests are the keywords that are neither buffers nor numbers.
		Tests: []Test{
			{
				Names: []string{"cip_service", "enip.cip_service"},
				Dirs:  Both,
				Need:  After(enipproto.Done),
				Value: ValueNeeded,
				Parse: parseCIPService,
			},
		},
		Events: enipproto.Anomalies, // the names that the keyword app-layer-event accepts
	}
}
