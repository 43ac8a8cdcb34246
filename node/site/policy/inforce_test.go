package policy

import (
	"context"
	"strings"
	"testing"
)

type ruleCounter struct{}

func (ruleCounter) Build(docs []Document) (func(context.Context) (int, error), map[Key]string) {
	return func(context.Context) (int, error) { return len(docs), nil }, RefuseExcessRules(docs)
}

// makeRuleSet returns a rule set in which each version has as many rules as its number says.
func makeRuleSet(name string, versions ...uint64) DocumentVersions {
	return DocumentVersions{
		Key:      Key{"440000", KindRuleset, name},
		Versions: versions,
		Load: func(_ context.Context, version uint64) ([]byte, error) {
			return []byte(strings.Repeat("rule\n", int(version))), nil
		},
	}
}

func checkFirstInForce(t *testing.T, applier *Applier, want uint64, sets ...DocumentVersions) {
	t.Helper()
	verdicts, err := applier.ApplyKind(t.Context(), KindRuleset, sets)
	if got := VerdictOn(verdicts, sets[0].Key).InForce; err != nil || got != want {
		t.Errorf("version %d is in force (%v), want %d", got, err, want)
	}
}

func TestNewRuleSetDoesNotDisplaceOneInForce(t *testing.T) {
	builders := map[string]Builder{KindRuleset: ruleCounter{}}
	applier := New(builders, nil)
	base := makeRuleSet("base", 70_000)
	added := makeRuleSet("added", 40_000)
	checkFirstInForce(t, applier, 70_000, base)
	checkFirstInForce(t, applier, 70_000, base, added)
	checkFirstInForce(t, applier, 80_000, makeRuleSet("base", 80_000, 70_000), added)
	base.Reported = 70_000
	restarted := New(builders, nil)
	checkFirstInForce(t, restarted, 70_000, base, added)
}

func TestVersionBehindARefusedOneEndsWhenItExpires(t *testing.T) {
	applier := New(map[string]Builder{KindRuleset: ruleCounter{}}, nil)
	checkFirstInForce(t, applier, 1, makeRuleSet("base", rulesMax+1, 1))
	checkFirstInForce(t, applier, 0, makeRuleSet("base", rulesMax+1))
}
