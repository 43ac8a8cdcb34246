package damagemod

import (
	"slices"
	"strings"
	"testing"

	"fengsui/node/config"
	"fengsui/node/infra/limits"
)

func TestEveryFileHasItsLimit(t *testing.T) {
	settable := limits.Settable()
	var bounded []string
	for _, l := range slices.Concat(settable[:], limits.Others()) {
		bounded = append(bounded, l.Files...)
	}
	for _, k := range kinds(config.Default()) {
		for _, pattern := range k.Patterns {
			if top, _, _ := strings.Cut(pattern, "/"); !slices.Contains(bounded, top) {
				t.Errorf("%s has no row in node/infra/limits", pattern)
			}
		}
	}
}
