package ml

import (
	"errors"
	"fmt"
)

// These limits on a forest also limit the time of one evaluation.
const (
	treesMax = 1000
	nodesMax = 511 // of one tree
)

// Node is a split or a leaf of a tree.
type Node struct {
	Feature uint16 `json:"f,omitempty"`
	// Next is the index of the child for feature values less than Below. The child for all other values is at Next+1.
	// Next is 0 in a leaf.
	Next  uint16  `json:"n,omitempty"`
	Below float32 `json:"b,omitempty"`
	Value float32 `json:"v"` // in a split, the mean of its leaves over the training data
}

// Forest is an ensemble of trees whose leaves add up to log odds. The first node of each tree is its root.
type Forest struct {
	Features []string `json:"features"`
	Trees    [][]Node `json:"trees"`
}

// Check validates a forest. In a valid one, every walk ends at a leaf.
func (f *Forest) Check() error {
	if len(f.Trees) == 0 {
		return errors.New("there are no trees")
	}
	if len(f.Trees) > treesMax {
		return fmt.Errorf("there are %d trees; %d are allowed", len(f.Trees), treesMax)
	}
	for t, tree := range f.Trees {
		if len(tree) == 0 || len(tree) > nodesMax {
			return fmt.Errorf("tree %d has %d nodes; 1 to %d are allowed", t, len(tree), nodesMax)
		}
		for i, n := range tree {
			next := int(n.Next)
			isSplit := next != 0
			childrenValid := next > i && next+1 < len(tree)
			featureValid := int(n.Feature) < len(f.Features)
			if isSplit && (!childrenValid || !featureValid) {
				return fmt.Errorf("tree %d, node %d: a split must name a feature and two later nodes", t, i)
			}
		}
	}
	return nil
}

func (n *Node) child(x []float32) uint16 {
	if x[n.Feature] < n.Below {
		return n.Next
	}
	return n.Next + 1
}

// Score returns the log odds of x, which has a value for each feature.
func (f *Forest) Score(x []float32) (sum float64) {
	for _, tree := range f.Trees {
		n := &tree[0]
		for n.Next != 0 {
			n = &tree[n.child(x)]
		}
		sum += float64(n.Value)
	}
	return sum
}

// Explain returns each feature's contribution to the score of x. At each split on the path of x, the difference between
// the child's Value and the split's Value is credited to the split's feature.
func (f *Forest) Explain(x []float32) []float64 {
	contributions := make([]float64, len(f.Features))
	for _, tree := range f.Trees {
		for n := &tree[0]; n.Next != 0; {
			next := &tree[n.child(x)]
			contributions[n.Feature] += float64(next.Value - n.Value)
			n = next
		}
	}
	return contributions
}
