package journal

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// The second model: nodes offer numbered batches to their site, several at a time and with answers that get lost; they
// are killed, started again with their spool, and copies of their disks are started beside them. What was spooled is
// taken, and nothing is taken twice.

type offered struct {
	process Process
	number  uint64
	record  int
}

type modelNode struct {
	process Process
	formed  uint64
	memory  []offered // formed, not answered, not on disk
	disk    []offered
}

func startNode(disk []offered) *modelNode {
	// All start in one millisecond, as copies of a virtual machine do.
	return &modelNode{process: NewProcess(time.UnixMilli(1_700_000_000_000)), disk: slices.Clone(disk)}
}

func (n *modelNode) waiting() []offered { return append(slices.Clone(n.disk), n.memory...) }

func (n *modelNode) answered(o offered) {
	drop := func(x offered) bool { return x == o }
	n.memory, n.disk = slices.DeleteFunc(n.memory, drop), slices.DeleteFunc(n.disk, drop)
}

func produceHistory(seed uint64) error {
	r := rand.New(rand.NewPCG(seed, 11))
	marks, ledger := map[Process]Mark{}, []int(nil)
	offer := func(o offered) Verdict {
		mark, verdict := marks[o.process].Take(o.number)
		if marks[o.process] = mark; verdict == Taken {
			ledger = append(ledger, o.record)
		}
		return verdict
	}
	type sent struct {
		offered
		by *modelNode
	}
	nodes, copies, wires := []*modelNode{startNode(nil)}, [][]offered(nil), []sent(nil)
	record, safe := 0, map[int]bool{}
	for range 30 + r.IntN(300) {
		n := nodes[r.IntN(len(nodes))]
		switch a := r.IntN(100); {
		case a < 35:
			record, n.formed = record+1, n.formed+1
			n.memory = append(n.memory, offered{n.process, n.formed, record})
		case a < 60:
			list := n.waiting()
			for _, o := range list[:min(len(list), 1+r.IntN(4))] {
				wires = append(wires, sent{o, n})
			}
		case a < 80 && len(wires) > 0:
			at := 0
			if r.IntN(10) > 5 {
				at = r.IntN(len(wires))
			}
			s := wires[at]
			wires = slices.Delete(wires, at, at+1)
			if verdict := offer(s.offered); verdict != Early && r.IntN(10) < 7 { // otherwise the answer is lost
				s.by.answered(s.offered)
			}
		case a < 90:
			for _, o := range n.memory {
				safe[o.record] = true
			}
			n.disk, n.memory = n.waiting(), nil
		case a < 95: // kill -9
			*n = *startNode(n.disk)
		case a < 97:
			copies = append(copies, slices.Clone(n.disk))
		case len(copies) > 0 && len(nodes) < 3:
			nodes = append(nodes, startNode(copies[r.IntN(len(copies))]))
		}
	}
	for moved := true; moved; {
		moved = false
		for _, n := range nodes {
			for _, o := range n.waiting() {
				if offer(o) != Early {
					n.answered(o)
					moved = true
				}
			}
		}
	}
	slices.Sort(ledger)
	if len(slices.Compact(slices.Clone(ledger))) != len(ledger) {
		return errors.New("a record was taken twice")
	}
	for id := range safe {
		if _, ok := slices.BinarySearch(ledger, id); !ok {
			return fmt.Errorf("record %d was on disk and is lost", id)
		}
	}
	return nil
}

func TestProducersLoseAndDoubleNothing(t *testing.T) { seeds(t, *seedCount, produceHistory) }
