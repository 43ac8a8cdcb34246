package compromisemod

import (
	"testing"

	"fengsui/node/api"
)

func TestSitesArePrintedWithTheNamesThatAreKnown(t *testing.T) {
	tree := api.TopologySite{Site: "440100", Name: "440100", Children: []api.TopologySite{{Site: "440106", Name: "天河区"}}}
	for want, names := range map[string]SiteNames{
		"440100, 440106 天河区, 440111": {loadTree: func() (api.TopologySite, error) { return tree, nil }},
		"440100, 440106, 440111":     {},
	} {
		if got := names.format("440100", "440106", "440111"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
