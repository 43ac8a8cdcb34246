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

// runState is what inputs are started with while Run runs.
type runState struct {
	ctx                 context.Context
	all                 *task.Group
	housekeepingStarted bool
}

// Times of changing inputs.
const (
	openTimeout        = 10 * time.Second       // for an input to listen
	failureGracePeriod = 500 * time.Millisecond // for one that listens nowhere to fail
	stopTimeout        = 5 * time.Second        // for one to end; it may be waiting for a full journal, and has closed its port
)

func (c *Collector) newInput(in Input) *input {
	return &input{
		Input: in, c: c, senders: map[string]*logs.Sender{}, log: c.cfg.Logger.With("input", in.Name), firstOpen: make(chan error, 1),
	}
}

// list returns the inputs as they are now; the slice is never changed.
func (c *Collector) list() []*input {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.inputs
}

// Inputs returns the inputs as they were given.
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

// setRunning starts all inputs, or with nil lets none start any more.
func (c *Collector) setRunning(r *runState) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.running = r; r != nil {
		for _, in := range c.inputs {
			c.startLocked(in)
		}
	}
}

func (c *Collector) startLocked(in *input) {
	r := c.running
	if !r.housekeepingStarted { // a node without inputs is not woken ten times a second
		r.housekeepingStarted = true
		r.all.Go(func() { c.runHousekeeping(r.ctx) })
	}
	ctx, cancel := context.WithCancel(r.ctx)
	ended := make(chan struct{})
	in.cancel, in.ended = cancel, ended
	r.all.Go(func() {
		defer close(ended)
		defer cancel()
		in.run(ctx)
	})
}

// Add takes one more input, whose name no other has. While the collector runs, it returns why the input could not open; that one stays and is tried again, like
// any that fails.
func (c *Collector) Add(ctx context.Context, given Input) error {
	in := c.newInput(given)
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
	if slices.ContainsFunc(in.Run.Settings(), func(s logs.Setting) bool { return s.Name == "listen" }) {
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

// Remove ends an input. What it has taken is kept, and so is its position, for Config.PositionsKept.
func (c *Collector) Remove(name string) {
	in := c.inputByName(name)
	if in == nil {
		return
	}
	c.mu.Lock()
	c.inputs = slices.DeleteFunc(slices.Clone(c.inputs), func(other *input) bool { return other == in })
	cancel, ended := in.cancel, in.ended
	c.mu.Unlock()
	if cancel == nil {
		return
	}
	cancel()
	select {
	case <-ended:
	case <-time.After(stopTimeout):
	}
}

// reportOpened passes on how the first attempt to open went.
func (in *input) reportOpened(err error) {
	select {
	case in.firstOpen <- err:
	default:
	}
}

// Explain adds the remedy to an error of listening.
func Explain(err error) error {
	if op, ok := errors.AsType[*net.OpError](err); !ok || op.Op != "listen" {
		return err
	}
	switch {
	case errors.Is(err, syscall.EADDRINUSE):
		return fmt.Errorf("%w: choose another port, or stop the program that holds it (`ss -tulpn` names it)", err)
	case errors.Is(err, syscall.EACCES):
		return fmt.Errorf("%w: a port below 1024 takes the capability CAP_NET_BIND_SERVICE; give it to the program, or choose a higher port", err)
	case errors.Is(err, syscall.EADDRNOTAVAIL):
		return fmt.Errorf("%w: that is no address of this machine; 0.0.0.0 stands for all of them", err)
	}
	return err
}
