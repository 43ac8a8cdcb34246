package field

import (
	"encoding/hex"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"fengsui/capture/flow"
	ikeproto "fengsui/capture/proto/ike"
)

// ikeAttributes are the names that ike.chosen_sa_attribute accepts. It is read-only.
var ikeAttributes = []string{
	"alg_enc", "alg_hash", "alg_auth", "alg_dh", "alg_prf",
	"sa_group_type", "sa_life_type", "sa_life_duration", "sa_key_length", "sa_field_size",
}

// ikeTx returns the view's IKE message. It returns nil if the message has no version, or was not sent in the view's
// direction. An IKE transaction is a single message, and its Only field is that message's direction.
func ikeTx(v *View) *ikeproto.Transaction {
	t, ok := v.Tx.(*ikeproto.Transaction)
	if !ok || t.Major == 0 || t.Only != v.Dir {
		return nil
	}
	return t
}

// parseIKEChosenAttribute parses the value of ike.chosen_sa_attribute, name=number.
func parseIKEChosenAttribute(value string) (func(v *View) bool, error) {
	name, text, ok := strings.Cut(value, "=")
	name = strings.ToLower(strings.TrimSpace(name))
	if !ok || !slices.Contains(ikeAttributes, name) {
		return nil, fmt.Errorf("want attribute=number, the attribute one of %s, not %q",
			strings.Join(ikeAttributes, " "), value)
	}
	want, err := strconv.ParseUint(strings.TrimSpace(text), 0, 32)
	if err != nil {
		return nil, fmt.Errorf("%q is not a number", text)
	}
	return func(v *View) bool {
		t := ikeTx(v)
		return t != nil && slices.Contains(t.Chosen(), ikeproto.Attribute{Name: name, Value: uint32(want)})
	}, nil
}

func ike() Protocol {
	// singleBuffer and number define keywords that have at most one value per message. Get is called with the index i
	// of a value, so it reports no value for i > 0. Need delays matching until the message is completely parsed.
	singleBuffer := func(name string, dirs Dirs, get func(t *ikeproto.Transaction) []byte) Buffer {
		return Buffer{
			Names: []string{name},
			Dirs:  dirs,
			Need:  After(ikeproto.Done),
			Get: func(v *View, i int, _ []byte) ([]byte, bool) {
				t := ikeTx(v)
				if t == nil || i > 0 {
					return nil, false
				}
				b := get(t)
				return b, b != nil
			},
		}
	}
	number := func(name string, limit uint64, get func(t *ikeproto.Transaction) (int, bool)) Number {
		return Number{
			Names: []string{name},
			Dirs:  Both,
			Need:  After(ikeproto.Done),
			Max:   limit,
			Get: func(v *View, i int) (uint64, bool) {
				t := ikeTx(v)
				if t == nil || i > 0 {
					return 0, false
				}
				n, ok := get(t)
				return uint64(n), ok
			},
		}
	}
	return Protocol{
		App: flow.AppIKE,
		Buffers: []Buffer{
			singleBuffer("ike.init_spi", ToServer, func(t *ikeproto.Transaction) []byte {
				return []byte(t.InitiatorSPI())
			}),
			singleBuffer("ike.resp_spi", ToClient, func(t *ikeproto.Transaction) []byte {
				return []byte(t.ResponderSPI())
			}),
			singleBuffer("ike.key_exchange_payload", Both, func(t *ikeproto.Transaction) []byte { return t.Key }),
			singleBuffer("ike.nonce_payload", Both, func(t *ikeproto.Transaction) []byte { return t.Nonce }),
			{
				Names: []string{"ike.vendor"},
				Dirs:  ToServer,
				Need:  After(ikeproto.Done),
				Multi: true,
				Get: func(v *View, i int, scratch []byte) ([]byte, bool) {
					t := ikeTx(v)
					if t == nil || i >= len(t.Vendors) {
						return nil, false
					}
					return hex.AppendEncode(scratch, t.Vendors[i]), true
				},
			},
		},
		// KeyBytes and NonceBytes are the full lengths, whereas Key and Nonce may have been truncated.
		Numbers: []Number{
			number("ike.exchtype", 255, func(t *ikeproto.Transaction) (int, bool) { return int(t.Exchange), true }),
			number("ike.key_exchange_payload_length", math.MaxUint32, func(t *ikeproto.Transaction) (int, bool) {
				return t.KeyBytes, t.Key != nil
			}),
			number("ike.nonce_payload_length", math.MaxUint32, func(t *ikeproto.Transaction) (int, bool) {
				return t.NonceBytes, t.Nonce != nil
			}),
		},
		// A Test is a keyword that is neither a buffer nor a number.
		Tests: []Test{
			{
				Names: []string{"ike.chosen_sa_attribute"},
				Dirs:  ToClient,
				Need:  After(ikeproto.Done),
				Value: ValueNeeded,
				Parse: parseIKEChosenAttribute,
			},
		},
		Events: ikeproto.Anomalies, // the names that the keyword app-layer-event accepts
	}
}
