package node

import (
	"cmp"
	"context"
	"os"
	"time"

	"fengsui/federation/task"
	"fengsui/node/api"
	"fengsui/node/infra/gctune"
	"fengsui/node/infra/limits"
	"fengsui/node/infra/resident"
	"fengsui/node/infra/resources"
)

// tuneMemory sets the pace of the garbage collector. It then releases the memory that was needed only during startup,
// which includes the first election and the replay of the log.
func (n *Node) tuneMemory(ctx context.Context) error {
	// Leave the garbage collector alone if the operator has set a memory limit or GOGC.
	if n.Config.Governor.Memory == 0 && os.Getenv("GOGC") == "" {
		n.installGCPace.Do(n.chooseGCPace().Install)
	}
	shrink := resident.RunInBackground(resident.Shrink)
	if task.Sleep(ctx, 5*time.Second) {
		shrink()
	}
	<-ctx.Done()
	return nil
}

// chooseGCPace lets garbage accumulate up to 60% of the live heap. A busy node may keep more, because every collection
// scans all rules and flows. Half of the machine is left to the event store, the capture rings and the kernel.
func (n *Node) chooseGCPace() gctune.Adaptive {
	memory := uint64(n.Limits.Machine().Memory)
	pace := gctune.Adaptive{
		Quiet:        gctune.Pace{Percent: 60},
		Busy:         gctune.Pace{Percent: 60, Bytes: resources.GarbageAllowance(memory)},
		MaxHeapBytes: memory / 2,
	}
	if n.events.Journal != nil {
		pace.CountEvents = n.events.Journal.Next
	}
	return pace
}

// measureMemory returns the memory that the node plans with. It is 0 if that is unknown.
func (n *Node) measureMemory() int64 {
	machine := int64(resources.MachineMemory())
	configured := n.Config.Limits.MemoryBytes
	if configured > 0 && (machine == 0 || configured < machine) {
		return configured
	}
	return machine
}

// describeMemory returns the memory budget, and how much of it the limits take.
func (n *Node) describeMemory() api.MemoryBudget {
	machine := n.Limits.Machine()
	out := api.MemoryBudget{
		TotalBytes:    machine.Memory,
		BudgetBytes:   machine.Budget(),
		AssignedBytes: cmp.Or(n.Config.Limits.TrafficBytes, machine.TrafficBytes()),
	}
	for id, limit := range limits.Settable() {
		out.AssignedBytes += int64(n.Limits.Value(limits.ID(id))) * limit.ItemBytes
	}
	return out
}
