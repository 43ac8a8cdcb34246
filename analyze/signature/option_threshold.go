package signature

import (
	"strings"
	"time"

	"fengsui/analyze/signature/rule"
	"fengsui/analyze/signature/track"
)

// thresholdKeywords returns the rule keywords that limit how often a rule alerts. Rules that test only the addresses
// and ports of a flow may use them too (allowedInAddressOnly).
func thresholdKeywords() map[string]keyword {
	return map[string]keyword{
		"threshold":        {value: valueNeeded, parse: optThreshold, allowedInAddressOnly: true},
		"detection_filter": {value: valueNeeded, parse: optDetectionFilter, allowedInAddressOnly: true},
	}
}

// trackWords maps the values of track to the key by which a threshold counts. It is read-only.
var trackWords = map[string]track.By{
	"by_src":  track.BySource,
	"by_dst":  track.ByDestination,
	"by_both": track.ByBoth,
	"by_rule": track.ByRule,
	"by_flow": track.ByFlow,
}

// thresholdKinds are the types of threshold. It is read-only.
var thresholdKinds = map[string]track.Kind{
	"limit": track.Limit, "threshold": track.Threshold, "both": track.Both, "backoff": track.Backoff,
}

// parseThreshold parses the comma-separated parts that threshold, detection_filter and threshold.config share. Each
// part is a name and a value. The required parts are track, count, and either seconds or multiplier. If needType is
// set, type is required too. The 0 in errorAt positions each error at the start of the option's value.
func parseThreshold(parts []string, needType bool) (spec track.Spec, err error) {
	seen := map[string]bool{}
	partCount := 3
	if needType {
		partCount = 4
	}
	for _, part := range parts {
		name, value, _ := strings.Cut(strings.TrimSpace(part), " ")
		value = strings.TrimSpace(value)
		// As in Suricata, all text after the value of the last required part is ignored. That applies to further
		// parts, and to anything that follows the last value after a space.
		if len(seen) == partCount {
			break
		}
		if isLastPart := len(seen) == partCount-1; isLastPart {
			value, _, _ = strings.Cut(value, " ")
		}
		if seen[name] {
			return spec, errorAt(0, "%s stands twice", name)
		}
		seen[name] = true
		var n uint64
		switch name {
		case "type":
			kind, ok := thresholdKinds[value]
			if !ok {
				return spec, errorAt(0, "type %q is not limit, threshold, both or backoff", value)
			}
			spec.Kind = kind
		case "track":
			by, ok := trackWords[value]
			if !ok {
				return spec, errorAt(0, "track %q is not by_src, by_dst, by_both, by_rule or by_flow", value)
			}
			spec.By = by
		case "count":
			n, err = parseUint(value, 1<<32-1)
			if err != nil || n == 0 {
				return spec, errorAt(0, "count %q is no number above 0", value)
			}
			spec.Count = uint32(n)
		case "seconds":
			n, err = parseUint(value, 1<<31)
			if err != nil || n == 0 {
				return spec, errorAt(0, "seconds %q is no number above 0", value)
			}
			spec.Window = time.Duration(n) * time.Second
		case "multiplier":
			n, err = parseUint(value, 1<<31)
			if err != nil || n < 2 {
				return spec, errorAt(0, "multiplier %q is no number above 1", value)
			}
			spec.Multiplier = uint32(n)
		default:
			return spec, errorAt(0, "%q is not known", name)
		}
	}
	needed := []string{"track", "count", "seconds"}
	if spec.Kind == track.Backoff {
		needed = []string{"track", "count", "multiplier"}
	}
	if needType {
		needed = append(needed, "type")
	}
	for _, name := range needed {
		if !seen[name] {
			return spec, errorAt(0, "%s is missing", name)
		}
	}
	return spec, nil
}

func optThreshold(b *builder, o rule.Option) error {
	spec, err := parseThreshold(strings.Split(o.Value, ","), true /* needType */)
	if err != nil {
		return err
	}
	if len(b.out.thresholds) > 0 || b.out.filter != nil {
		return errorAt(0, "rule has a threshold already")
	}
	b.out.thresholds = append(b.out.thresholds, spec)
	return nil
}

func optDetectionFilter(b *builder, o rule.Option) error {
	spec, err := parseThreshold(strings.Split(o.Value, ","), false /* needType */)
	if err != nil {
		return err
	}
	if len(b.out.thresholds) > 0 || b.out.filter != nil {
		return errorAt(0, "rule has a threshold already")
	}
	spec.Kind = track.Filter
	b.out.filter = &spec
	return nil
}
