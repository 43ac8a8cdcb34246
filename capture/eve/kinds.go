package eve

import (
	"fmt"
	"slices"
	"strings"

	"fengsui/capture/flow"
)

// Types is a set of event types.
type Types struct {
	all   bool
	names map[string]bool
}

// All returns every event type except "decode", which adds decode and stream anomalies and must be selected by name.
func All() Types { return Types{all: true} }

// knownTypes returns the event types that can be selected by name: the fixed ones and one for each protocol.
func knownTypes() []string {
	list := []string{"alert", "anomaly", "decode", "fileinfo", "flow", "stats"}
	// The real protocols follow AppFailed, which means that no protocol was detected.
	for app := flow.AppFailed + 1; app.Known(); app++ {
		if app != flow.AppDoH2 { // only labels connections; their transactions are dns and http2
			list = append(list, strings.ReplaceAll(app.String(), "-", "_"))
		}
	}
	slices.Sort(list)
	return list
}

// ParseTypes parses a list such as "alert,flow,dns". "all" means every type except decode.
func ParseTypes(list string) (Types, error) {
	t := Types{names: map[string]bool{}}
	all := knownTypes()
	for _, name := range strings.Split(list, ",") {
		name = strings.ReplaceAll(strings.TrimSpace(name), "-", "_")
		switch {
		case name == "all":
			t.all = true
		case slices.Contains(all, name):
			t.names[name] = true
		default:
			return Types{}, fmt.Errorf("unknown event type %q; types are all, %s", name, strings.Join(all, ", "))
		}
	}
	return t, nil
}

// Has reports whether the set includes the named event type.
func (t *Types) Has(name string) bool {
	includedByAll := t.all && name != "decode"
	return includedByAll || t.names[name]
}
