package ml

import (
	"slices"
	"testing"
)

func TestAForestWorkedByHand(t *testing.T) {
	f := Forest{Features: []string{"a", "b"}, Trees: [][]Node{
		{
			{Feature: 0, Below: 5, Next: 1, Value: 1},
			{Value: -1},
			{Feature: 1, Below: 2, Next: 3, Value: 3},
			{Value: 7},
			{Value: 2},
		},
		{{Value: 0.5}},
	}}
	if x := []float32{5, 1}; f.Check() != nil || f.Score(x) != 7.5 || !slices.Equal(f.Explain(x), []float64{2, 4}) {
		t.Error(f.Check(), f.Score(x), f.Explain(x))
	}
	for what, fork := range map[string]Node{
		"a circle":           {Next: 2},
		"half a fork":        {Next: 4},
		"an unknown feature": {Next: 3, Feature: 2},
	} {
		if f.Trees[0][2] = fork; f.Check() == nil {
			t.Errorf("%s passes", what)
		}
	}
}
