package cli

import (
	"regexp"
	"slices"
	"testing"

	"fengsui/internal/limitedsitestest"
)

func TestNoCommandThatTakesASiteIsLeftOut(t *testing.T) {
	takesSite := regexp.MustCompile(`\bSITE\b|--site\b|--scope\b`)
	listed := slices.Concat(limitedsitestest.ListNames(), limitedsitestest.ListExemptNames())
	var names []string
	for _, c := range allCommands() {
		names = append(names, c.Name)
		if takesSite.MatchString(c.Args) && !c.Hidden && !slices.Contains(listed, c.Name) {
			t.Errorf("%s takes a site or a scope: add it to internal/limitedsitestest", c.Name)
		}
	}
	for _, name := range listed {
		if !slices.Contains(names, name) {
			t.Errorf("internal/limitedsitestest lists %s, which is no command", name)
		}
	}
}
