package treeview

import (
	"fmt"
	"strings"
	"testing"

	"fengsui/internal/ability"
	"fengsui/node/api"
)

func TestLevelsNameTheSitesThatLackSomething(t *testing.T) {
	root := api.TopologySite{Site: "440100", Link: "self", AbilityLevel: ability.Current}
	root.Children = append(root.Children, api.TopologySite{Site: "440199", ThirdParty: true})
	for i := range maxSitesNamed + 2 {
		county := api.TopologySite{Site: fmt.Sprint(440101 + i), AbilityLevel: 7, Lacks: api.ListLacking(7)}
		root.Children = append(root.Children, county)
	}
	var out strings.Builder
	if err := Print(&out, root, false); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"\nability level 7: 440101, 440102, 440103, 440104, 440105, 2 more\n  cannot: refuse unsigned data",
		fmt.Sprintf("\nability level %d: 1 of 9 sites\n", ability.Current),
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("got\n%s\nwant it to hold %q", &out, want)
		}
	}
}
