package collector

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"syscall"
	"time"

	"fengsui/capture/logs"
	"fengsui/federation/task"
)

// runState holds the context and task group in which inputs are started while Run is active.
type runState struct {
	ctx                 context.Context
	tasks               *task.Group
	housekeepingStarted bool
}

// Timeouts for adding and removing inputs.
const (
	openTimeout        = 10 * time.Second       // for an input to start listening
	failureGracePeriod = 500 * time.Millisecond // for an input without a listener to report a failure
	// stopTimeout is how long Remove waits for an input to stop. A slow input has already closed its port, but may
	// still be waiting to write to a full journal (the store of logs).
	stopTimeout = 5 * time.Second
)

func (c *Collector) newInput(in Input) *input {
	return &input{
		Input:     in,
		collector: c,
		senders:   map[string]*logs.Sender{},
		log:       c.cfg.Logger.With("input", in.Name),
		firstOpen: make(chan error, 1),
	}
}

// list returns the current inputs. The caller may use the slice without the lock, because Add and Remove replace it
// instead of modifying it.
func (c *Collector) list() []*input {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.inputs
}

// Inputs returns the configuration of the current inputs.
func (c *Collector) Inputs() (out []Input) {
	for _, in := range c.list() {
		out = append(out, in.Input)
	}
	return out
}

func (c *Collector) inputByName(name string) *input {
	list := c.list()
	if i := slices.IndexFunc(list, func(in *input) bool { return in.Name == name }); i >= 0 {
		return list[i]
	}
	return nil
}

// setRunning starts all inputs in the given state. A nil state means that Run has ended, and prevents further starts.
func (c *Collector) setRunning(state *runState) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.running = state
	if state != nil {
		for _, in := range c.inputs {
			c.startLocked(in)
		}
	}
}

func (c *Collector) startLocked(in *input) {
	state := c.running
	// Housekeeping flushes batches that are not filling up, and checks for senders that have gone silent.
	if !state.housekeepingStarted { // started lazily, so that a node without inputs does not wake ten times a second
		state.housekeepingStarted = true
		state.tasks.Go(func() { c.runHousekeeping(state.ctx) })
		state.tasks.Go(func() { c.flushDatagrams(state.ctx) })
	}
	ctx, cancel := context.WithCancel(state.ctx)
	ended := make(chan struct{})
	in.cancel = cancel
	in.ended = ended
	state.tasks.Go(func() {
		defer close(ended)
		defer cancel()
		in.run(ctx)
	})
}

// Add adds an input, whose name must be unique. While the collector runs, Add also starts the input, and returns any
// error from the first attempt to open it. The input stays added after such an error, and is retried like any input
// that fails.
func (c *Collector) Add(ctx context.Context, config Input) error {
	in := c.newInput(config)
	// If an input of this name was removed earlier, its read positions must no longer count as expiring.
	c.resetPositionExpiry(in.Name)
	c.mu.Lock()
	c.inputs = append(slices.Clip(c.inputs), in)
	started := c.running != nil
	if started {
		c.startLocked(in)
	}
	c.mu.Unlock()
	if !started {
		return nil
	}
	wait := failureGracePeriod
	// in.Run is the implementation that receives or fetches the logs.
	if logs.Listens(in.Run) {
		wait = openTimeout
	}
	select {
	case err := <-in.firstOpen:
		return err
	case <-time.After(wait):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Remove stops and removes an input. Its logs are kept. Its read positions, which record how far it has read each
// source, are kept for Config.PositionRetention.
func (c *Collector) Remove(name string) {
	in := c.inputByName(name)
	if in == nil {
		return
	}
	c.mu.Lock()
	c.inputs = slices.DeleteFunc(slices.Clone(c.inputs), func(other *input) bool { return other == in })
	cancel, ended := in.cancel, in.ended
	c.mu.Unlock()
	// An input that was never started has nothing to stop.
	if cancel == nil {
		return
	}
	cancel()
	select {
	case <-ended:
	case <-time.After(stopTimeout):
	}
}

// reportOpened passes the result of the first attempt to open the input to Add.
func (in *input) reportOpened(err error) {
	select {
	case in.firstOpen <- err:
	default:
	}
}

// Explain adds a suggested remedy to an error from listening on a port.
func Explain(err error) error {
	if op, ok := errors.AsType[*net.OpError](err); !ok || op.Op != "listen" {
		return err
	}
	switch {
	case errors.Is(err, syscall.EADDRINUSE):
		return fmt.Errorf("%w: choose another port, or stop the program that holds it (`ss -tulpn` names it)", err)
	case errors.Is(err, syscall.EACCES):
		return fmt.Errorf("%w: a port below 1024 requires the capability CAP_NET_BIND_SERVICE; give it to the program, or choose a higher port",
			err)
	case errors.Is(err, syscall.EADDRNOTAVAIL):
		return fmt.Errorf("%w: that is not an address of this machine; 0.0.0.0 stands for all of them", err)
	}
	return err
}
