package signature

import "fengsui/analyze/signature/rule"

// valueRule specifies whether a keyword takes a value.
type valueRule uint8

const (
	valueOptional valueRule = iota
	valueNeeded
	valueNone
)

// keyword describes how one option is compiled.
type keyword struct {
	value valueRule
	parse func(b *builder, o rule.Option) error
	// allowedInAddressOnly means that a rule with this keyword can still be an address-only rule. Such a rule tests
	// only the endpoints, and so is evaluated once per flow instead of on every packet.
	allowedInAddressOnly bool
}

// Keywords lists the options and sticky buffers that rules may use, in no order.
func Keywords() (list []string) {
	for name := range buildKeywords() {
		list = append(list, name)
	}
	for name := range fieldCatalog().buffers {
		list = append(list, name)
	}
	return list
}

// buildKeywords lists every option but sticky buffers and transforms, by family.
func buildKeywords() map[string]keyword {
	m := map[string]keyword{}
	for _, family := range []map[string]keyword{
		metaKeywords(), contentKeywords(), flowKeywords(),
		packetKeywords(), byteKeywords(), stateKeywords(), thresholdKeywords(),
		txKeywords(), dataKeywords(), eventKeywords(), fileKeywords(),
	} {
		for name, k := range family {
			m[name] = k
		}
	}
	// A legacy modifier, such as http_uri, makes the preceding content keyword inspect the buffer target.
	for name, target := range legacyModifiers {
		m[name] = keyword{value: valueNone, parse: legacyModifier(target)}
	}
	return m
}

// unsupported maps the Suricata keywords that this engine rejects to the reason shown to the operator. It is read-only.
var unsupported = map[string]string{
	"lua":               "scripts in rules are not run",
	"luajit":            "scripts in rules are not run",
	"luaxform":          "scripts in rules are not run",
	"stream_reassembly": "is no keyword of rules",
	"detect-event":      "the engine raises no events about itself",
	"hostvar":           "hosts have no variables",
	"ndpi-protocol":     "nDPI is not part of this engine",
	"ndpi-risk":         "nDPI is not part of this engine",
}

func unsupportedReason(name string) string {
	if reason, ok := unsupported[name]; ok {
		return reason
	}
	return NotSupported
}

// NotSupported is the reason of a Refusal for a keyword that is not known at all.
const NotSupported = "keyword is not supported"
