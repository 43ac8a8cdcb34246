package eve

import (
	"fmt"
	"slices"
	"strings"

	"fengsui/capture/flow"
)

// Types is a choice of event types.
type Types struct {
	all   bool
	names map[string]bool
}

// All is every event type but decode.
func All() Types { return Types{all: true} }

// knownTypes lists the event types that can be asked for by name: those of ours and one for each protocol.
func knownTypes() []string {
	list := []string{"alert", "anomaly", "decode", "fileinfo", "flow", "stats"}
	for app := flow.AppFailed + 1; app.Known(); app++ {
		if app != flow.AppDoH2 { // a name for connections; what they carry is dns and http2
			list = append(list, strings.ReplaceAll(app.String(), "-", "_"))
		}
	}
	slices.Sort(list)
	return list
}

// ParseTypes reads a list such as "alert,flow,dns". "all" is everything but decode.
func ParseTypes(list string) (Types, error) {
	t, all := Types{names: map[string]bool{}}, knownTypes()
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

// Has tells whether events of a type are written.
func (t *Types) Has(name string) bool { return t.all && name != "decode" || t.names[name] }
