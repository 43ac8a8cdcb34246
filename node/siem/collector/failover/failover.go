// Package failover runs a log input that is configured on several nodes of a site on only one of them at a time.
//
// The node that runs an input is its owner. The owner is recorded in the site's document store, so a change needs a
// quorum and is audited. The first node to have the input is its home. When the owner has been down for Config.Grace,
// another node takes over. When the home is back, it requests the input, and the owner stops reading before it hands
// the input over.
//
// Read positions are kept in the observation store, a replicated last-writer-wins store. They reach the other nodes
// shortly after the logs are on disk. A takeover therefore loses nothing, but may read the last logs of a failed owner
// again. In a planned handover, the new owner waits for the old owner's last position, so only a read that the handover
// interrupted is repeated.
package failover

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"fengsui/capture/logs"
	"fengsui/federation/task"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

const (
	inputsMax    = 1000
	pollInterval = time.Second
	// Grace is how long an owner may be down before it is replaced. It is longer than a restart takes.
	Grace = 15 * time.Second
	// positionTimeout is how long a handover waits for its position to arrive. With an older position, some logs are
	// read again.
	positionTimeout = 30 * time.Second
)

// Config holds the dependencies of a Service.
type Config struct {
	Site      identity.Site
	Node      string
	Docs      *docstore.Store
	Positions *lwwstore.Store
	Alive     func(node string) bool
	// WaitCurrent blocks until this node's view of the assignments is up to date. After a restart its documents may be
	// stale.
	WaitCurrent func(ctx context.Context) error
	Inputs      func() []logs.Input // all inputs of this node
	Grace       time.Duration
	Logger      *slog.Logger
}

// assignment says which node runs an input. Home is the preferred node, and Owner is the node that runs it now.
type assignment struct {
	docstore.Head
	Name            string `json:"name"`
	Home            string `json:"home"`
	Owner           string `json:"owner"`            // "" = any node that has the input may take it
	ReturnRequested bool   `json:"wanted,omitempty"` // the home is back and requests the input
	HandoverSerial  uint64 `json:"serial,omitempty"` // positionSet.Serial when the last owner gave up the input
}

// positionSet holds all read positions of an input. A read position says how far the input has read one of its sources,
// such as a file.
type positionSet struct {
	Node string `json:"node"` // the node that wrote them
	// Serial increases with every write, so that a new owner can recognize the latest positions.
	Serial uint64            `json:"serial"`
	Values map[string][]byte `json:"values"`
	// Split holds the latest two positions of the keys whose positions are large, the newest first. Values then has the
	// last small one.
	Split map[string][]splitPosition `json:"split,omitempty"`
	// Outdated holds the keys whose latest position was too large to share. Only Node has that position.
	Outdated map[string]bool `json:"outdated,omitempty"`
}

// Service coordinates the shared inputs of one node.
type Service struct {
	cfg           Config
	assignments   *docstore.Collection[*assignment]
	positionSets  *lwwstore.Collection[positionSet]
	positionParts *lwwstore.Collection[[]byte]
}

// New returns the service. It must be called before the observation store starts running.
func New(cfg Config) *Service {
	return &Service{
		cfg: cfg, assignments: docstore.Open[*assignment](cfg.Docs, "input assignments", inputsMax),
		positionSets: lwwstore.NewCollection[positionSet](cfg.Positions, lwwstore.Options{
			Name:             "input positions",
			MaxKeysPerOrigin: inputsMax,
		}),
		positionParts: lwwstore.NewCollection[[]byte](cfg.Positions, lwwstore.Options{
			Name:             "input position parts",
			MaxKeysPerOrigin: inputsMax,
		}),
	}
}

// Share returns an input that runs only while this node owns its name.
func (s *Service) Share(name string, in logs.Input) logs.Input {
	sum := gmcrypto.SM3([]byte(name)) // the ID is a hash, because a name may be too long for an ID
	return &sharedInput{Input: in, service: s, name: name, id: hex.EncodeToString(sum[:16])}
}

// Run releases the assignments of inputs that this node no longer has, until ctx ends.
func (s *Service) Run(ctx context.Context) {
	for task.Tick(ctx, 5*pollInterval) {
		all, _ := s.assignments.All() // each sharedInput reports this error when it reads its assignment
		for _, a := range all {
			me := s.cfg.Node
			assignedHere := a.Owner == me || a.Home == me
			if assignedHere && !s.hasInput(a.ID) {
				next := *a
				if a.Home == me {
					next.Home = ""
					next.ReturnRequested = false
				}
				if a.Owner == me {
					next.Owner = ""
					next.HandoverSerial = s.readPositions(a.ID).Serial
				}
				_ = s.commit(ctx, &next, "removed from node "+me) // retried in the next round
			}
		}
	}
}

func (s *Service) hasInput(id string) bool {
	for _, in := range s.cfg.Inputs() {
		if shared, ok := in.(*sharedInput); ok && shared.id == id {
			return true
		}
	}
	return false
}

func (s *Service) readPositions(id string) positionSet {
	p, _, _ := s.positionSets.Get(s.cfg.Site, id) // only the serial is needed; sharedIntake.Position reports errors
	return p
}

func (s *Service) commit(ctx context.Context, a *assignment, description string) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	return s.cfg.Docs.Commit(ctx, "input "+a.Name, description, s.assignments.Put(a))
}

// sharedInput implements logs.Input.
type sharedInput struct {
	logs.Input
	service  *Service
	name, id string
}

// Standby is an optional interface of a logs.Intake, the receiver of an input's lines. Its method is called with true
// while the input waits for ownership, and with false when the input starts to run on this node.
type Standby interface{ Standby(waits bool) }

// Run implements logs.Input.
func (in *sharedInput) Run(ctx context.Context, localIntake logs.Intake) error {
	standby := func(bool) {}
	if s, ok := localIntake.(Standby); ok {
		standby = s.Standby
	}
	for {
		if err := in.acquire(ctx, standby); err != nil || ctx.Err() != nil {
			return err
		}
		standby(false)
		if err := in.runAsOwner(ctx, localIntake); err != nil || ctx.Err() != nil {
			return err
		}
	}
}

func (in *sharedInput) assignment() (assignment, error) {
	a, err := in.service.assignments.Get(in.id)
	if errors.Is(err, docstore.ErrUnknown) {
		return assignment{Head: docstore.Head{ID: in.id}, Name: in.name}, nil
	} else if err != nil {
		return assignment{}, fmt.Errorf("find the node that runs the input: %w", err)
	}
	return *a, nil
}

// acquire returns when this node owns the input and has its position, or when ctx ends.
func (in *sharedInput) acquire(ctx context.Context, setStandby func(bool)) error {
	s, me := in.service, in.service.cfg.Node
	for s.cfg.WaitCurrent(ctx) != nil {
		setStandby(true)
		if !task.Sleep(ctx, pollInterval) {
			return nil
		}
	}
	ownerLastSeen := time.Now() // when the owner was last seen alive
	ownedSince := time.Time{}   // when this node first found that it is the owner
	for {
		a, err := in.assignment()
		if err != nil {
			return err
		}
		if a.Owner == me || s.cfg.Alive(a.Owner) {
			ownerLastSeen = time.Now()
		}
		// A case that changes the assignment also sets description. The change is committed below if description is
		// set.
		description := ""
		switch {
		case a.Owner == me && in.shouldReturnHome(a):
			a.Owner = a.Home
			a.ReturnRequested = false
			a.HandoverSerial = max(a.HandoverSerial, s.readPositions(in.id).Serial)
			description = "handed back to node " + a.Home
		case a.Owner == me:
			if ownedSince.IsZero() {
				ownedSince = time.Now()
			}
			// Start once the previous owner's last position has arrived, or after the timeout.
			if s.hasPositions(in.id, a.HandoverSerial) || time.Since(ownedSince) > positionTimeout {
				return nil
			}
		case a.Owner == "", // the input has no owner
			!s.cfg.Alive(a.Owner) && time.Since(ownerLastSeen) >= s.cfg.Grace: // its owner has been down too long
			a.Owner = me
			a.ReturnRequested = false
			description = "taken by node " + me
			if a.Home == "" {
				a.Home = me
			}
		// This node is the home, but another node runs the input. Request it back.
		case a.Home == me && !a.ReturnRequested:
			a.ReturnRequested = true
			description = "wanted back by node " + me
		}
		if description != "" {
			// If the commit fails, another node was first or there is no quorum, so wait and retry.
			if err := s.commit(ctx, &a, description); err == nil {
				s.cfg.Logger.Info("the assignment of an input has changed", "input", in.name, "change", description)
				continue
			}
		}
		setStandby(true)
		if !task.Sleep(ctx, pollInterval) {
			return nil
		}
	}
}

func (in *sharedInput) shouldReturnHome(a assignment) bool {
	return a.ReturnRequested && a.Home != in.service.cfg.Node && in.service.cfg.Alive(a.Home)
}

// runAsOwner runs the input until it fails, or is assigned to another node.
func (in *sharedInput) runAsOwner(ctx context.Context, localIntake logs.Intake) error {
	ctx, cancel := context.WithCancel(ctx)
	// Poll the assignment in the background, and stop the input once this node should no longer run it.
	watch := task.Group{Stop: cancel}
	defer watch.Wait()
	defer cancel()
	watch.Go(func() {
		for task.Sleep(ctx, pollInterval) {
			if a, err := in.assignment(); err == nil && (a.Owner != in.service.cfg.Node || in.shouldReturnHome(a)) {
				cancel()
			}
		}
	})
	wrapped := &sharedIntake{Intake: localIntake, input: in, reportGap: logs.GapReporterOf(ctx)}
	runCtx := ctx
	if localReceipts := logs.ReceiptsOf(ctx); localReceipts != nil {
		runCtx = logs.WithReceipts(ctx, receipts{localReceipts, wrapped})
	}
	// If the input was stopped through ctx, its error is not a failure.
	if err := in.Input.Run(runCtx, wrapped); ctx.Err() == nil {
		return err
	}
	return nil
}

// sharedIntake wraps a logs.Intake to store read positions where all nodes can read them. It needs no lock, because its
// input reads and writes positions from one goroutine.
type sharedIntake struct {
	logs.Intake
	input         *sharedInput
	reportGap     logs.GapReporter
	fromOtherNode bool // the last position read was written by another node
}

// Position implements logs.Intake. It returns the shared read position for key. If there is none, as for an input that
// was not shared before, it returns the local position.
func (i *sharedIntake) Position(key string) ([]byte, error) {
	s := i.input.service
	p, _, err := s.positionSets.Get(s.cfg.Site, i.input.id)
	if err != nil {
		return nil, fmt.Errorf("read the position of %s: %w", key, err)
	}
	if p.Outdated[key] && p.Node == s.cfg.Node {
		return i.Intake.Position(key)
	}
	for _, split := range p.Split[key] {
		value, err := s.joinParts(i.input.id, key, split)
		if err != nil {
			return nil, fmt.Errorf("read the position of %s: %w", key, err)
		}
		if value != nil {
			i.fromOtherNode = p.Node != s.cfg.Node
			return value, nil
		}
		s.cfg.Logger.Warn("a read position has not arrived whole, so some logs are read again", "input", i.input.name)
	}
	if value, ok := p.Values[key]; ok {
		i.fromOtherNode = p.Node != s.cfg.Node
		return value, nil
	}
	return i.Intake.Position(key)
}

// Keep implements logs.Intake. It saves the read position for key in the shared store, and locally.
func (i *sharedIntake) Keep(key string, position []byte) error {
	if strings.HasPrefix(key, logs.LocalKeyPrefix) {
		return i.Intake.Keep(key, position)
	}
	s := i.input.service
	p, _, err := s.positionSets.Get(s.cfg.Site, i.input.id)
	if err == nil {
		p.Values, p.Split, p.Outdated = makeIfNil(p.Values), makeIfNil(p.Split), makeIfNil(p.Outdated)
		// The new serial must also exceed the assignment's HandoverSerial, because the previous owner's last positions
		// may not have arrived.
		a, _ := i.input.assignment()
		p.Node = s.cfg.Node
		p.Serial = max(p.Serial, a.HandoverSerial) + 1
		err = s.writePosition(i.input.id, &p, key, position)
	}
	if err == nil {
		err = s.positionSets.Put(i.input.id, p)
	}
	if err != nil {
		return fmt.Errorf("save the position of %s: %w", key, err)
	}
	gap := ""
	if len(p.Outdated) > 0 {
		gap = "its read position is too large to share, so another node would read some logs again"
	}
	i.reportGap("shared position", gap)
	return i.Intake.Keep(key, position) // also stored locally, in case the input stops being shared
}

func makeIfNil[V any](m map[string]V) map[string]V {
	if m == nil {
		return map[string]V{}
	}
	return m
}

// receipts wraps logs.Receipts. A read position includes a point in the journal, the node's store of collected events,
// and Receipts reports which lines were stored after that point. If another node wrote the position, the point refers
// to that node's journal, so the wrapper reports no lines.
type receipts struct {
	logs.Receipts
	intake *sharedIntake
}

// Since implements logs.Receipts.
func (r receipts) Since(point uint64) ([]uint64, error) {
	if r.intake.fromOtherNode {
		return nil, nil
	}
	return r.Receipts.Since(point)
}
