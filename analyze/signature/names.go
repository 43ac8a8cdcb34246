package signature

import (
	"errors"
	"fmt"
	"sync"

	"fengsui/analyze/signature/dataset"
)

// Names assigns numbers to the names that rules define (flowbits, xbits, hostbits, flowints, flowvars), and holds the
// data sets that rules write to. A number keeps its meaning for the lifetime of the Names, so state that is keyed by
// number survives when one rule set replaces another.
type Names struct {
	mu       sync.Mutex
	nums     map[string]uint32
	datasets map[string]*dataset.Set
}

// number returns the number of a name. Each kind has its own namespace.
func (n *Names) number(kind, name string) uint32 {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.nums == nil {
		n.nums = map[string]uint32{}
	}
	key := kind + "\x00" + name
	num, ok := n.nums[key]
	if !ok {
		num = uint32(len(n.nums))
		n.nums[key] = num
	}
	return num
}

// dataset returns the data set of that name that is kept across reloads, or nil.
func (n *Names) dataset(name string) *dataset.Set {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.datasets[name]
}

func (n *Names) keepDataset(d *dataset.Set) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.datasets == nil {
		n.datasets = map[string]*dataset.Set{}
	}
	n.datasets[d.Name] = d
}

// SaveDatasets calls write with the content of each data set whose rule has the option "save" or "state". name is the
// file name that this option gives, which is a local path.
func (n *Names) SaveDatasets(write func(name string, text []byte) error) error {
	n.mu.Lock()
	var sets []*dataset.Set
	for _, d := range n.datasets {
		if d.Save != "" {
			sets = append(sets, d)
		}
	}
	n.mu.Unlock()
	var all []error
	for _, d := range sets {
		if err := write(d.Save, d.Text()); err != nil {
			all = append(all, fmt.Errorf("save data set %s: %w", d.Name, err))
		}
	}
	return errors.Join(all...)
}
