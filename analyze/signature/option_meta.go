package signature

import (
	"errors"
	"strconv"
	"strings"

	"fengsui/analyze/signature/address"
	"fengsui/analyze/signature/field"
	"fengsui/analyze/signature/rule"
)

// metaKeywords returns the keywords that describe a rule. Their parse functions store the results in b.out, the rule
// being compiled. They report an invalid value with errorAt, whose first argument is the offset of the error in the
// value.
//
// A rule that tests only addresses is evaluated once per flow and direction instead of for every packet.
// allowedInAddressOnly marks the keywords that such a rule may contain.
func metaKeywords() map[string]keyword {
	return map[string]keyword{
		"msg": {value: valueNeeded, parse: optMsg, allowedInAddressOnly: true},
		"sid": {
			value:                valueNeeded,
			parse:                optNumber(func(s *sig) *uint32 { return &s.SID }),
			allowedInAddressOnly: true,
		},
		"gid": {
			value:                valueNeeded,
			parse:                optNumber(func(s *sig) *uint32 { return &s.GID }),
			allowedInAddressOnly: true,
		},
		"rev": {
			value:                valueNeeded,
			parse:                optNumber(func(s *sig) *uint32 { return &s.Rev }),
			allowedInAddressOnly: true,
		},
		"classtype": {value: valueNeeded, parse: optClass, allowedInAddressOnly: true},
		"priority":  {value: valueNeeded, parse: optPriority, allowedInAddressOnly: true},
		"reference": {value: valueNeeded, parse: optReference, allowedInAddressOnly: true},
		"metadata":  {value: valueNeeded, parse: optMetadata, allowedInAddressOnly: true},
		"target":    {value: valueNeeded, parse: optTarget, allowedInAddressOnly: true},
		"noalert":   {value: valueNone, parse: optNoAlert, allowedInAddressOnly: true},
		"alert":     {value: valueNone, parse: optAlert, allowedInAddressOnly: true},
		"requires":  {value: valueNeeded, parse: optRequires, allowedInAddressOnly: true},
		// a performance hint; this engine chooses prefilters itself
		"prefilter":    {value: valueNone, parse: ignore, allowedInAddressOnly: true},
		"config":       {value: valueNeeded, parse: optConfig},
		"replace":      {value: valueNeeded, parse: ignore}, // ignored: only for inline engines, which forward packets
		"nfq_set_mark": {value: valueNeeded, parse: ignore}, // ignored: only for inline engines
		"bypass":       {value: valueNone, parse: optBypass},
		"tag":          {value: valueNeeded, parse: optTag, allowedInAddressOnly: true},
	}
}

// ignore accepts a keyword that has no effect in this engine.
func ignore(*builder, rule.Option) error { return nil }

func optMsg(b *builder, o rule.Option) error {
	b.out.Msg = rule.Text(o.Value)
	return nil
}

// optNumber returns a parse function that stores a 32-bit number in the given field of the rule.
func optNumber(field func(*sig) *uint32) func(*builder, rule.Option) error {
	return func(b *builder, o rule.Option) error {
		n, err := parseUint(rule.Unquote(o.Value), 1<<32-1)
		if err != nil {
			return err
		}
		*field(b.out) = uint32(n)
		return nil
	}
}

// optClass sets the rule's class. A configured class takes precedence over a built-in one. The class also supplies the
// priority, unless the rule has a priority option.
func optClass(b *builder, o rule.Option) error {
	name := strings.ToLower(o.Value)
	class, ok := b.c.opt.Classes[name]
	if !ok {
		class, ok = classes[name]
	}
	// Suricata loads a rule with an unknown classtype and gives it priority 3; so do we.
	if !ok {
		class = Class{Text: o.Value, Priority: 3}
	}
	b.out.Class = name
	b.out.Category = class.Text
	if _, given := b.src.First("priority"); !given {
		b.out.Priority = class.Priority
	}
	return nil
}

func optPriority(b *builder, o rule.Option) error {
	n, err := parseUint(rule.Unquote(o.Value), 255)
	if err != nil || n == 0 {
		return errorAt(0, "priority is not between 1 and 255")
	}
	b.out.Priority = int(n)
	return nil
}

func optReference(b *builder, o rule.Option) error {
	b.out.References = append(b.out.References, rule.Text(o.Value))
	return nil
}

func optMetadata(b *builder, o rule.Option) error {
	text := rule.Unquote(o.Value)
	if b.out.metadata != "" {
		text = b.out.metadata + "," + text
	}
	b.out.metadata = text
	return nil
}

// Metadata returns the rule's metadata by key. It is parsed on each call: few rules ever alert, and keeping a quarter
// of a million small strings and maps would slow every garbage collection.
func (m *Meta) Metadata() map[string][]string {
	var all map[string][]string
	for item := range strings.SplitSeq(m.metadata, ",") {
		key, value, ok := strings.Cut(strings.TrimSpace(item), " ")
		if !ok || key == "" {
			continue
		}
		if all == nil {
			all = map[string][]string{}
		}
		all[key] = append(all[key], strings.TrimSpace(value))
	}
	return all
}

func optTarget(b *builder, o rule.Option) error {
	if o.Value != "src_ip" && o.Value != "dest_ip" {
		return errorAt(0, "target is src_ip or dest_ip")
	}
	b.out.Target = o.Value
	return nil
}

func optNoAlert(b *builder, _ rule.Option) error {
	b.out.NoAlert = true
	return nil
}

// optAlert makes a pass rule also raise an alert.
func optAlert(b *builder, _ rule.Option) error {
	if b.out.NoAlert {
		return errorAt(0, "alert and noalert exclude each other")
	}
	b.out.alertsOnPass = true
	return nil
}

// optConfig parses the option "config:logging disable,type tx,scope tx", which suppresses the event of the matching
// transaction. Rules cannot change other settings.
func optConfig(b *builder, o rule.Option) error {
	parts := splitCommas(o.Value)
	collapseSpaces := func(s string) string { return strings.Join(strings.Fields(s), " ") }
	if len(parts) != 3 || collapseSpaces(parts[0]) != "logging disable" || collapseSpaces(parts[1]) != "type tx" {
		return errorAt(0, "only logging disable, type tx is changed by rules")
	}
	switch collapseSpaces(parts[2]) {
	case "scope tx":
		// TakeLog returns true only once, so calling it here keeps the event from being logged.
		b.out.txEffects = append(b.out.txEffects, func(v *field.View) { v.Tx.Base().TakeLog() })
	default:
		return errorAt(0, "scope is not tx")
	}
	return nil
}

// engineMajor and engineMinor are the Suricata release whose rules this engine reads.
const engineMajor, engineMinor = 8, 0

// errUnmetRequirement means that a rule is for another engine.
var errUnmetRequirement = errors.New("the rule is for another engine")

// hasUnmetRequirement reports whether the rule requires another version, or a feature or keyword that this engine
// lacks. Such a rule is loaded but never matches, and it is not an error if the rest of it cannot be parsed.
func (b *builder) hasUnmetRequirement() bool {
	for _, o := range b.src.Options {
		if o.Name == "requires" && errors.Is(optRequires(b, o), errUnmetRequirement) {
			return true
		}
	}
	return false
}

// buildPlaceholder compiles only the rule's ids and message, into a rule that never matches.
func (b *builder) buildPlaceholder() (*sig, *Refusal) {
	for _, o := range b.src.Options {
		switch o.Name {
		case "sid", "gid", "rev", "msg":
			if r := b.option(o); r != nil {
				return nil, r
			}
		}
	}
	s := b.out
	// Fill in a valid header. Its values are arbitrary, because the rule never matches.
	s.Action = Alert
	s.phase = phasePacket
	s.protos = protoTCP
	s.src, s.dst, s.srcPort, s.dstPort = address.Any(), address.Any(), address.AnyPort(), address.AnyPort()
	b.neverMatch()
	return s, nil
}

// optRequires checks a rule's requirements on the engine, and returns errUnmetRequirement if one is not met.
func optRequires(b *builder, o rule.Option) error {
	for _, clause := range strings.Split(o.Value, ",") {
		words := strings.Fields(clause)
		if len(words) < 2 {
			return errorAt(0, "%q is no requirement", strings.TrimSpace(clause))
		}
		switch words[0] {
		case "feature":
			supported := words[1] == "ja3" || words[1] == "ja4" || words[1] == "output::file-store"
			if !supported {
				return errUnmetRequirement
			}
		case "keyword":
			known := b.c.keywords[words[1]].parse != nil || fieldCatalog().hasKeyword(words[1])
			if !known {
				return errUnmetRequirement
			}
		case "version":
			if !engineSatisfies(strings.TrimSpace(strings.TrimPrefix(strings.TrimSpace(clause), "version"))) {
				return errUnmetRequirement
			}
		default:
			return errUnmetRequirement // an unknown requirement is for a newer engine
		}
	}
	return nil
}

// engineSatisfies reports whether the engine's version meets constraints such as ">= 8", ">= 7.0.3 < 8" and "< 8 | >=
// 9". "|" separates alternatives, and all comparisons within an alternative must hold.
func engineSatisfies(text string) bool {
	for _, alternative := range strings.Split(text, "|") {
		allMet := true
		fields := strings.Fields(strings.NewReplacer(">=", " >= ", "<=", " <= ").Replace(alternative))
		// A single field is a strict comparison without a space, such as "<8".
		if len(fields) == 1 {
			fields = strings.Fields(strings.NewReplacer("<", " < ", ">", " > ").Replace(alternative))
		}
		for i := 0; i+1 < len(fields); i += 2 {
			comparison := compareEngineVersion(fields[i+1])
			switch fields[i] {
			case ">=":
				allMet = allMet && comparison >= 0
			case ">":
				allMet = allMet && comparison > 0
			case "<":
				allMet = allMet && comparison < 0
			case "<=":
				allMet = allMet && comparison <= 0
			default:
				allMet = false
			}
		}
		if allMet && len(fields) > 0 {
			return true
		}
	}
	return false
}

// compareEngineVersion returns 1, 0 or -1 if the engine's version is above, equal to or below the version in text. It
// compares only the parts that text has, and returns -1 if it reaches a part that is invalid.
func compareEngineVersion(text string) int {
	// ours is the Suricata version that this engine claims to be: major, minor and patch release.
	ours := []int{engineMajor, engineMinor, 8}
	for i, word := range strings.Split(text, ".") {
		n, err := strconv.Atoi(word)
		if err != nil || i >= len(ours) {
			return -1
		}
		if ours[i] != n {
			if ours[i] > n {
				return 1
			}
			return -1
		}
	}
	return 0
}
