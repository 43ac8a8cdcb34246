package accuracy

import (
	"fmt"
	"math"
	"os"
	"strings"
	"testing"

	"fengsui/analyze/dnswatch"
	"fengsui/analyze/dnswatch/corpus"
	"fengsui/internal/testenv"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// begin skips a test unless `make accuracy` runs it.
func begin(t *testing.T) *corpus.Corpus {
	t.Helper()
	if os.Getenv("FENGSUI_ACCURACY") == "" {
		t.Skip("make accuracy runs this")
	}
	return must(corpus.Read(testenv.Data(t, "domains/dga-benign-dev.csv.gz")))
}

func row(cells ...any) { fmt.Printf("|"+strings.Repeat(" %v |", len(cells))+"\n", cells...) }

func head(cells ...any) {
	fmt.Println()
	row(cells...)
	fmt.Println("|" + strings.Repeat("---|", len(cells)))
}

type share float64

func (s share) String() string { return fmt.Sprintf("%.1f %%", 100*float64(s)) }

func above(scores []float64, threshold float64) (s share) {
	for _, score := range scores {
		if score > threshold {
			s++
		}
	}
	return s / share(len(scores))
}

// entropy is the usual rule for generated names: bits a character of the label.
func entropy(n dnswatch.Name) (bits float64) {
	for i := 0; i < len(n.Label) && n.IsScorable(); i++ {
		bits -= math.Log2(float64(strings.Count(n.Label, n.Label[i:i+1]))/float64(len(n.Label))) / float64(len(n.Label))
	}
	return bits
}

func TestGeneratedNames(t *testing.T) {
	c, m := begin(t), must(dnswatch.Shipped())
	ruleName, ruleBatch := corpus.Threshold(corpus.Scores(c.Calibrate.All(), entropy), 0.005),
		corpus.Threshold(c.Calibrate.Batches(entropy), 0.005)
	type result struct{ names, batches, ruleNames, ruleBatches share }
	measure := func(title string, l corpus.Lists) result {
		all, batches := l.All(), l.Batches(m.ScoreName)
		r := result{
			above(corpus.Scores(all, m.ScoreName), m.NameAbove), above(batches, m.BatchAbove),
			above(corpus.Scores(all, entropy), ruleName), above(l.Batches(entropy), ruleBatch),
		}
		row(title, len(all), r.names, r.batches, above(batches, m.FailedBatchThreshold()), r.ruleNames, r.ruleBatches)
		return r
	}
	each := func(note string, l corpus.Lists) {
		for _, source := range l.Sources() {
			measure(source+note, corpus.Lists{source: l[source]})
		}
	}
	head("taken for generated", "names", "one name", "20 names", "20 that failed", "entropy: one name",
		"entropy: 20 names")
	ordinary := measure("**ordinary names**", c.Test)
	each("", c.Test)
	left := measure("**families left out of training**", c.LeftOut)
	each("", c.LeftOut)
	measure("**dictionary families**, left out too", c.Dictionary)
	each("", c.Dictionary)
	if ordinary.names > 0.005 || ordinary.batches > 0.005 {
		t.Errorf("false alarms: %v, want 0.5 %% at most", ordinary)
	}
	if left.names < max(0.55, left.ruleNames) || left.batches < max(0.85, left.ruleBatches) {
		t.Errorf("found: %v, want 55 %% of names, 85 %% of batches, and more than the rule", left)
	}
}
