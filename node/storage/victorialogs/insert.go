package victorialogs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"runtime"
	"slices"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/node/infra/footprint"
)

const (
	// maxPreallocBytes limits the buffer that is preallocated for the rows of a request.
	maxPreallocBytes = 16 << 20
	// A large batch is encoded and sent in up to maxRanges requests at once, each with about minRangeBytes or more.
	maxRanges     = 8
	minRangeBytes = 128 << 10
)

// insertPath returns the URL path for inserts. An embedded engine has an endpoint that gathers rows into full blocks; a
// cluster has only the standard ones.
func (c *client) insertPath() string {
	if c.proc != nil {
		return "/insert/blocks"
	}
	return c.standardInsertPath()
}

func (c *client) standardInsertPath() string {
	if c.remote != nil {
		return publicInsertPath
	}
	return "/internal/insert"
}

// encodeRange encodes the events from first up to end as rows. The caller returns the encoder to the pool.
func (c *client) encodeRange(b *event.Batch, first, end int) *rowEncoder {
	encoder := c.encoders.Get().(*rowEncoder)
	if c.remote != nil { // Insert has found the tenant
		encoder.projectID, encoder.needsMessage = c.remote.tenant.Load().project, true
	}
	encoder.reset(time.Now(), c.class.insertRetention())
	// If the system clock may have jumped, also accept event times near the time that it was expected to show. A nil
	// clock guard counts as trusted.
	if !c.clock.Trusted() {
		encoder.acceptTimesNear(c.clock.Status().Expected, c.class.insertRetention())
	}
	// Preallocate, because the pool may have dropped the buffer, and growing it stepwise would copy it five times.
	eventBytes := b.Size() / max(b.Len(), 1)
	encoder.bytes = slices.Grow(encoder.bytes, min(2*eventBytes*(end-first), maxPreallocBytes))
	var e event.Event
	for i := first; i < end; i++ {
		b.Event(i, &e)
		encoder.add(&e)
	}
	return encoder
}

// Insert sends a batch to the engine. On success the engine has accepted the whole batch. After a *QueryError it has
// refused the batch. After any other error it may hold all, some or none of it.
func (s *Store) Insert(ctx context.Context, class event.Class, b *event.Batch) error {
	cl := s.clients[class]
	if cl.proc != nil && cl.proc.cfg.CapBytes > 0 {
		cl.proc.throttle.waitForMemory(ctx, footprint.MeasureFreeBytes)
	}
	if s.quota.isFull() {
		return fmt.Errorf("%s: %w", cl.class.name, ErrFull)
	}
	if b.Len() == 0 {
		return nil
	}
	if _, err := cl.findProject(ctx); err != nil {
		return fmt.Errorf("insert %d events into the store: %w", b.Len(), err)
	}
	form := url.Values{"version": {protocolVersion}}
	// Ask the engine to write alerts in order, so that a crash can lose only the newest ones. The component that copies
	// alerts into the store relies on this: after a crash, it looks for missing alerts only near the newest stored
	// alert.
	if class == event.ClassAlert && cl.proc != nil {
		form.Set("ordered", "1")
	}
	ranges := 1
	if class != event.ClassAlert && cl.proc != nil {
		ranges = max(1, min(b.Size()/minRangeBytes, b.Len(), runtime.GOMAXPROCS(0), maxRanges))
	}
	if err := cl.insertInRanges(ctx, form, b, ranges); err != nil {
		cl.refusedInserts.Add(1)
		return fmt.Errorf("insert %d events into the store: %w", b.Len(), err)
	}
	return nil
}

func (c *client) insertInRanges(ctx context.Context, form url.Values, b *event.Batch, ranges int) error {
	if ranges == 1 {
		return c.insertRange(ctx, form, b, 0, b.Len())
	}
	errs := make([]error, ranges)
	var senders task.Group
	for i := range ranges {
		senders.Go(func() { errs[i] = c.insertRange(ctx, form, b, b.Len()*i/ranges, b.Len()*(i+1)/ranges) })
	}
	senders.Wait()
	return mergeRangeErrors(errs)
}

func (c *client) insertRange(ctx context.Context, form url.Values, b *event.Batch, first, end int) error {
	encoder := c.encodeRange(b, first, end)
	defer c.encoders.Put(encoder)
	return c.callAndDiscard(ctx, c.insertPath(), form, encoder.bytes)
}

// mergeRangeErrors returns a refusal only if every range was refused, because the caller then sends all events again
// without asking which are stored.
func mergeRangeErrors(errs []error) error {
	mayBeStored := func(err error) bool {
		_, isRefused := errors.AsType[*QueryError](err)
		return !isRefused
	}
	first := cmp.Or(errs...)
	if !mayBeStored(first) && slices.ContainsFunc(errs, mayBeStored) {
		return errors.New(first.Error())
	}
	return first
}
