package signature

import (
	"bytes"
	"strings"

	"fengsui/analyze/signature/inspect"
	"fengsui/analyze/signature/pcre"
	"fengsui/analyze/signature/rule"
)

const (
	variablesMax = 16 // per flow or packet; further names stay unset
	capturesMax  = 8  // capture groups per regular expression
)

// variableValues holds the texts that regular expressions have captured. The key is the number that the compiler has
// assigned to the variable's name.
type variableValues map[uint32][]byte

func (v *variableValues) set(nameID uint32, text []byte) {
	if *v == nil {
		*v = variableValues{}
	}
	if _, known := (*v)[nameID]; known || len(*v) < variablesMax {
		(*v)[nameID] = text
	}
}

// variablesIn returns the variables of the current packet (scope "pkt") or of its flow (scope "flow"). For "flow" it
// returns nil if the packet has no flow.
func (w *Worker) variablesIn(scope string) *variableValues {
	switch {
	case scope == "pkt":
		// The packet counter identifies the current packet. Discard variables that belong to an earlier one.
		if w.pktvarsPacket != w.stats.Packets {
			w.pktvars = nil
			w.pktvarsPacket = w.stats.Packets
		}
		return &w.pktvars
	case w.flow == nil:
		return nil
	}
	// rare returns the part of a flow's state that few flows need, and allocates it on first use.
	return &w.rare().flowvars
}

// optVariable reads flowvar:name,content and pktvar:name,content, which match if the text captured under that name
// contains the content.
func optVariable(b *builder, o rule.Option) error {
	name, text, ok := strings.Cut(o.Value, ",")
	name = strings.TrimSpace(name)
	if !ok || name == "" {
		return errorAt(0, "want %s:name,content", o.Name)
	}
	// The quotes around the content are optional here, but parseContent requires them.
	want, _, err := parseContent(`"` + strings.TrimSuffix(strings.TrimPrefix(strings.TrimSpace(text), `"`), `"`) + `"`)
	if err != nil {
		return errorAt(len(name)+1, "%v", err)
	}
	scope := strings.TrimSuffix(o.Name, "var")
	nameID := b.c.names.number(o.Name, name)
	// b.out is the rule being compiled. Record that it reads variables, which affects the order in which rules are
	// evaluated.
	b.c.sortKeyOf(b.out).variables |= bitReads
	b.out.checks = append(b.out.checks, func(w *Worker) bool {
		// A flow without rare state has no variables. Return before w.variablesIn allocates that state.
		if scope == "flow" && (w.flowState == nil || w.flowState.rare == nil) {
			return false
		}
		return bytes.Contains((*w.variablesIn(scope))[nameID], want)
	})
	return nil
}

// cutCaptures splits /expression/flags from the list of variables that follows it, whose names may contain slashes.
func cutCaptures(value string) (expression string, list []string) {
	for i := 1; i < len(value); i++ {
		if value[i] == '\\' {
			i++
			continue
		}
		if value[i] != '/' {
			continue
		}
		// This slash ends the expression if it is followed by optional PCRE flags, a comma or space, and a scope such
		// as "flow:".
		afterFlags := strings.TrimLeft(value[i+1:], "imsxABCDEGHIMOPQRSUVWYZ")
		names := strings.TrimLeft(afterFlags, ", ")
		hasSeparator := names != afterFlags
		scope, _, hasColon := strings.Cut(names, ":")
		isScope := scope == "flow" || scope == "pkt" || scope == "alert"
		if hasColon && hasSeparator && isScope {
			return value[:len(value)-len(afterFlags)], splitCommas(names)
		}
	}
	return value, nil
}

// addCaptures makes the rule store the capture groups of a regular expression in variables when it matches. list names
// one variable for each group in order, as scope:name. If list is empty, the groups named flow_NAME and pkt_NAME are
// stored under NAME.
func (b *builder) addCaptures(step *inspect.Regex, pattern string, opt pcre.Options, list []string) error {
	if len(list) == 0 && !strings.Contains(pattern, "<flow_") && !strings.Contains(pattern, "<pkt_") {
		return nil
	}
	groups, err := pcre.GroupNames(pattern, opt)
	if err != nil {
		return err
	}
	if len(list) > len(groups) {
		return errorAt(0, "%d variables are named, but the expression has %d groups", len(list), len(groups))
	}
	separator := ":"
	if len(list) == 0 {
		list, separator = groups, "_"
	}
	for i, item := range list {
		scope, name, _ := strings.Cut(item, separator)
		if scope != "flow" && scope != "pkt" {
			continue // only flow and pkt variables can be read by rules
		}
		if len(step.Groups) == capturesMax {
			return errorAt(0, "more than %d groups are captured", capturesMax)
		}
		group, err := pcre.CompileGroup(pattern, opt, i+1)
		if err != nil {
			return err
		}
		// Names are numbered per keyword, so this is the number that flowvar or pktvar gets for the same name.
		nameID := b.c.names.number(scope+"var", name)
		step.Groups = append(step.Groups, inspect.Group{Expr: group, Name: nameID})
		b.c.sortKeyOf(b.out).variables |= bitChanges
		// An effect runs once the whole rule has matched. It copies the captured text into the variable.
		b.out.effects = append(b.out.effects, func(w *Worker) {
			if text, target := w.scratch.Captured[nameID], w.variablesIn(scope); text != nil && target != nil {
				target.set(nameID, text)
			}
		})
	}
	return nil
}
