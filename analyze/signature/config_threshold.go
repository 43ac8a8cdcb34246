package signature

import (
	"net/netip"
	"strings"
	"time"

	"fengsui/analyze/signature/address"
	"fengsui/analyze/signature/track"
)

// suppression silences a rule, for some addresses or for all.
type suppression struct {
	by  string // the address to look up in set: by_src, by_dst or by_either; "" silences all addresses
	set *address.Set
}

func (s *suppression) covers(src, dst netip.Addr) bool {
	switch s.by {
	case "by_src":
		return s.set.Contains(src)
	case "by_dst":
		return s.set.Contains(dst)
	case "by_either":
		return s.set.Contains(src) || s.set.Contains(dst)
	}
	return true
}

// rateFilter is a parsed rate_filter line. When a rule matches more often than spec allows, action replaces the rule's
// own action for the duration timeout.
type rateFilter struct {
	spec    track.Spec
	timeout time.Duration
	action  Action
}

// configLine is one parsed line of a threshold.config. Exactly one of threshold, rate and suppress is set.
type configLine struct {
	gid, sid  uint32 // select the rules by generator and signature ID; 0 matches any
	threshold *track.Spec
	rate      *rateFilter
	suppress  *suppression
}

// applyThresholds parses the threshold file and attaches its lines to the rules that they name. An invalid line is
// rejected without affecting the others.
func (c *compiler) applyThresholds(sigs []*sig) []Refusal {
	var refusals []Refusal
	for i, text := range joinedLines(strings.TrimPrefix(c.opt.Thresholds, "\ufeff")) {
		text = strings.TrimSpace(text)
		if text == "" || text[0] == '#' {
			continue
		}
		line, err := c.parseConfigLine(text)
		if err != nil {
			command, _, _ := strings.Cut(text, " ")
			refusals = append(refusals, Refusal{
				File:    c.opt.ThresholdName,
				Line:    i + 1,
				Column:  1,
				Keyword: command,
				Reason:  err.Error(),
			})
			continue
		}
		for _, s := range sigs {
			gidMatches := line.gid == 0 || s.GID == line.gid
			sidMatches := line.sid == 0 || s.SID == line.sid
			if !gidMatches || !sidMatches {
				continue
			}
			switch {
			case line.suppress != nil:
				s.suppressions = append(s.suppressions, *line.suppress)
			case line.rate != nil:
				s.rateFilters = append(s.rateFilters, *line.rate)
			default:
				// A threshold line overrides a rule's own threshold or detection_filter only if it names the sid.
				namesSID := line.sid != 0
				hasOwnThreshold := len(s.thresholds) > 0 || s.filter != nil
				if namesSID || !hasOwnThreshold {
					s.thresholds = []track.Spec{*line.threshold}
				}
			}
		}
	}
	return refusals
}

// joinedLines splits text into lines, and joins a line that ends in a backslash with the next one. Each continuation
// line is replaced by "", so that the indexes still give the line numbers.
func joinedLines(text string) []string {
	lines := strings.Split(text, "\n")
	for i := len(lines) - 2; i >= 0; i-- {
		line := strings.TrimRight(lines[i], " \t\r")
		if strings.HasSuffix(line, `\`) && !strings.HasPrefix(strings.TrimSpace(line), "#") {
			lines[i] = line[:len(line)-1] + lines[i+1]
			lines[i+1] = ""
		}
	}
	return lines
}

// splitOutsideBrackets splits text at the commas that are not inside brackets.
func splitOutsideBrackets(text string) []string {
	var parts []string
	depth, from := 0, 0
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '[':
			depth++
		case ']':
			depth--
		case ',':
			if depth == 0 {
				parts = append(parts, strings.TrimSpace(text[from:i]))
				from = i + 1
			}
		}
	}
	return append(parts, strings.TrimSpace(text[from:]))
}

// parseConfigLine parses a command followed by comma-separated options, such as "suppress gen_id 1, sig_id 2, track
// by_src, ip 10.0.0.1". Errors are reported for the whole line, so the offset passed to errorAt is always 0.
func (c *compiler) parseConfigLine(text string) (configLine, error) {
	var line configLine
	command, rest, _ := strings.Cut(text, " ")
	options := splitOutsideBrackets(rest)
	var thresholdOptions []string
	var suppress suppression
	var rate rateFilter
	for _, option := range options {
		name, value, _ := strings.Cut(option, " ")
		value = strings.TrimSpace(value)
		switch {
		case name == "gen_id" || name == "gid":
			n, err := parseUint(value, 1<<32-1)
			if err != nil {
				return line, err
			}
			line.gid = uint32(n)
		case name == "sig_id" || name == "sid":
			n, err := parseUint(value, 1<<32-1)
			if err != nil {
				return line, err
			}
			line.sid = uint32(n)
		case command == "suppress" && name == "track":
			suppress.by = value
		case command == "suppress" && name == "ip":
			set, err := c.addresses.set(value)
			if err != nil {
				return line, err
			}
			suppress.set = set
		case command == "rate_filter" && name == "timeout":
			n, err := parseUint(value, 1<<31)
			if err != nil {
				return line, err
			}
			rate.timeout = time.Duration(n) * time.Second
		case command == "rate_filter" && name == "new_action":
			action, ok := map[string]Action{"alert": Alert, "drop": Drop, "pass": Pass, "reject": Reject}[value]
			if !ok {
				return line, errorAt(0, "new_action %q is not alert, drop, pass or reject", value)
			}
			rate.action = action
		default:
			thresholdOptions = append(thresholdOptions, option)
		}
	}
	return c.finishLine(line, command, thresholdOptions, suppress, rate)
}

// finishLine validates the parsed options against the line's command, and stores the result in line. thresholdOptions
// holds the options that parseConfigLine did not recognize, such as count and seconds.
func (c *compiler) finishLine(
	line configLine, command string, thresholdOptions []string, suppress suppression, rate rateFilter,
) (configLine, error) {
	switch command {
	case "suppress":
		switch suppress.by {
		case "":
		case "by_src", "by_dst", "by_either":
			if suppress.set == nil {
				return line, errorAt(0, "suppress with track needs ip")
			}
		default:
			return line, errorAt(0, "track %q is not by_src, by_dst or by_either", suppress.by)
		}
		if len(thresholdOptions) > 0 {
			return line, errorAt(0, "%q is not known in suppress", thresholdOptions[0])
		}
		line.suppress = &suppress
	case "threshold", "event_filter":
		// A threshold needs a type option, whereas a rate_filter has none.
		spec, err := parseThreshold(thresholdOptions, true /* needType */)
		if err != nil {
			return line, err
		}
		line.threshold = &spec
	case "rate_filter":
		spec, err := parseThreshold(thresholdOptions, false /* needType */)
		if err != nil {
			return line, err
		}
		rate.spec = spec
		line.rate = &rate
	default:
		return line, errorAt(0, "%q is not suppress, threshold, event_filter or rate_filter", command)
	}
	return line, nil
}
