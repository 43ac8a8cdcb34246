package activeplan

import (
	"strings"
	"testing"

	"fengsui/node/site/policy"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/plan/eval"
)

// The digests are those of releases 0.4.0 to 0.7.0. Sites' plans are based on these texts.
func TestEarlierVersionsNeverChange(t *testing.T) {
	for name, want := range map[string]string{
		"default@2": "9b5a33d81fbd",
		"default@3": "b752750784bc",
		"j1@2":      "aa65e5ab09e1",
		"j2@2":      "6b99a500de2c",
		"l@2":       "4f37bfb7efee",
		"cac@1":     "5626d2e83cbd",
		"cac@2":     "d0d5a451e323",
		"cac@3":     "f51bb2b1d7f8",
		"j1@3":      "6da4edd57ff8",
		"j1@4":      "b4b9dd0d3526",
	} {
		e, err := shippedEdition(name)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasPrefix(e.Digest, want) || e.FindCorrection() == nil {
			t.Errorf("%s: got digest %.12s, want %s and a correction", name, e.Digest, want)
		}
	}
}

func TestAFiledPlanIsOfferedTheCorrectionAndDoesNotChange(t *testing.T) {
	const own = "id: own\nplan: 区预案 | own\ntake: all\nbased_on: "
	current := builtinPlans()["default"]()
	earlier, err := plan.ShippedText("default@2")
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		text string
		want plan.Level
	}{
		"based on the default": {own + "default", 4},
		"an earlier copy":      {string(earlier), 4},
		"corrected":            {own + current.VersionedName(), 3},
	} {
		e, err := readIssued(policy.Document{Body: []byte(c.text)}, nil)
		if err != nil {
			t.Fatal(err)
		}
		got := eval.Advise(e.Plan, e.Levels.Tables, map[string]string{"object": "other", "loss": "especially_severe"})
		if offered := e.FindCorrection() != nil; got.Level != c.want || offered != (c.want == 4) {
			t.Errorf("%s: got level %d and an offer: %t, want level %d", name, got.Level, offered, c.want)
		}
		if err := e.CheckAgainst(current.Plan); err != nil {
			t.Errorf("%s: got %v, want it accepted below the current version", name, err)
		}
	}
}
