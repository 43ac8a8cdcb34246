package sigma

import (
	"fmt"
	"strings"
)

// ParseValues parses the values of rule placeholders, one per line, such as "Administrators = root, admin*". "#" begins
// a comment.
func ParseValues(name, text string) (map[string][]string, error) {
	all := map[string][]string{}
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		placeholder, list, ok := strings.Cut(line, "=")
		placeholder = strings.Trim(strings.TrimSpace(placeholder), "%")
		if !ok || placeholder == "" {
			return nil, fmt.Errorf("%s:%d: want NAME = value, value", name, i+1)
		}
		for v := range strings.SplitSeq(list, ",") {
			v = strings.TrimSpace(v)
			if v != "" {
				all[placeholder] = append(all[placeholder], v)
			}
		}
	}
	return all, nil
}
