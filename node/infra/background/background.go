// Package background runs a node's recurring jobs, most of them on the site's leader only. It retries a failed job with
// back-off, and knows which jobs keep failing.
package background

import (
	"cmp"
	"context"
	"log/slog"
	"reflect"
	"sync"
	"time"

	"fengsui/federation/task"
)

// Job is work that is done in passes. A pass must be safe to repeat, and to interrupt by its context.
type Job struct {
	// Name is a fixed text such as "issue blocks". It appears in the log, in metrics and in the node's status.
	Name string
	Pass Pass
	// EveryNode runs the job on followers too. Such a job also gets a pass whenever the leader changes.
	EveryNode bool
	// Continuous means that a pass normally does not return, because it holds a connection, for example. Such a job
	// has recovered once a pass has lasted for a minute.
	Continuous bool
	// NoAlarm keeps the job from counting as failing, because another health check reports its faults.
	NoAlarm bool
	// Begin, if set, is called before the first pass, and so again each time that this node becomes the leader.
	Begin func(context.Context)
	// Watch lists the sources of channels that start the next pass. They are called before each pass, so that no change
	// is missed.
	Watch []Watch
	// Delay is the time before the first pass, and Pause the shortest time between two passes.
	Delay, Pause time.Duration
	// Retry gives the delays after failed passes; the default is a second, doubling up to a minute. A watched change
	// shortens a delay to a tenth, but not below Retry.First.
	Retry task.Backoff
}

// Pass does a job's work once. next is the longest time until the next pass, and 0 waits for a watched change.
type Pass func(context.Context) (next time.Duration, err error)

// AtOnce is the result of a [Pass] that has more work to do.
const AtOnce = time.Nanosecond

// Every returns a Pass that asks to be repeated after about interval, together with other recurring work.
func Every(interval time.Duration, work func(context.Context) error) Pass {
	return func(ctx context.Context) (time.Duration, error) {
		err := work(ctx)
		return task.UntilTick(interval), err
	}
}

// Watch returns a channel that is closed or sent on at the next change.
type Watch func() <-chan struct{}

// OnSignal returns a Watch for a channel on which each change is sent.
func OnSignal(signal <-chan struct{}) Watch { return func() <-chan struct{} { return signal } }

// Cluster tells who leads the site.
type Cluster interface {
	IsLeader() bool
	Leader() (node string, exists bool)
	LeaderWatch() <-chan struct{}
}

// Runner runs the jobs of one node. Its methods are safe for concurrent use.
type Runner struct {
	Cluster Cluster      // nil: this node always leads
	Logger  *slog.Logger // nil: nothing is logged

	mu       sync.Mutex
	statuses map[string]Status
}

// IsLeader reports whether this node leads its site.
func (r *Runner) IsLeader() bool { return r.Cluster == nil || r.Cluster.IsLeader() }

func (r *Runner) watchLeader() <-chan struct{} {
	if r.Cluster == nil {
		return nil
	}
	return r.Cluster.LeaderWatch()
}

// Run runs the jobs concurrently until ctx ends. If one panics, Run stops the others and panics too.
func (r *Runner) Run(ctx context.Context, jobs ...Job) {
	task.Each(ctx, jobs, func(ctx context.Context, job Job) {
		if job.EveryNode {
			r.repeat(ctx, job)
			return
		}
		r.WhileLeader(ctx, func(ctx context.Context) { r.repeat(ctx, job) })
	})
}

// SaveEvery runs a job that saves state of this node at an interval. When ctx ends, it saves once more and returns the
// error of that save.
func (r *Runner) SaveEvery(ctx context.Context, name string, interval time.Duration, save func() error) error {
	r.Run(ctx, Job{
		Name:      name,
		EveryNode: true,
		Delay:     interval,
		Pass:      Every(interval, func(context.Context) error { return save() }),
	})
	return save()
}

// WhileLeader calls run each time that this node becomes the leader, until ctx ends. The context of run ends with the
// leadership. Use it for jobs that share state within one term.
func (r *Runner) WhileLeader(ctx context.Context, run func(context.Context)) {
	for r.awaitRole(ctx, true /* leader */) {
		r.runTerm(ctx, run)
	}
}

func (r *Runner) runTerm(ctx context.Context, run func(context.Context)) {
	ctx, group := task.WithContext(ctx)
	defer group.Close()
	group.Go(func() { run(ctx) })
	r.awaitRole(ctx, false /* leader */)
}

// awaitRole waits until this node is the leader, or until it is not. It returns false if ctx ends first.
func (r *Runner) awaitRole(ctx context.Context, leader bool) bool {
	for ctx.Err() == nil {
		changed := r.watchLeader()
		if r.IsLeader() == leader {
			return true
		}
		awaitAny(ctx.Done(), changed)
	}
	return false
}

// repeat runs the passes of a job until ctx ends.
func (r *Runner) repeat(ctx context.Context, job Job) {
	defer r.forgetFailures(job.Name)
	retry := cmp.Or(job.Retry, task.Backoff{First: time.Second, Max: time.Minute})
	if job.Begin != nil {
		job.Begin(ctx)
	}
	task.Sleep(ctx, job.Delay)
	for ctx.Err() == nil {
		// A change of leader may wake the job before its term is ended.
		if !job.EveryNode && !r.awaitRole(ctx, true /* leader */) {
			return
		}
		changes := []<-chan struct{}{r.watchLeader()}
		for _, watch := range job.Watch {
			changes = append(changes, watch())
		}
		began := time.Now()
		next, err := r.runPass(ctx, job)
		if ctx.Err() != nil {
			return // an interrupted pass has not failed
		}
		r.recordPass(job, err)
		if err == nil || job.Continuous && time.Since(began) >= recoveredAfter {
			retry.Reset()
		}
		pause := job.Pause
		if err != nil {
			next = retry.Next()
			pause = max(pause, retry.First, next/10)
		}
		awaitNextPass(ctx, pause, next, changes)
	}
}

func (r *Runner) runPass(ctx context.Context, job Job) (next time.Duration, err error) {
	if job.Continuous {
		recovered := time.AfterFunc(recoveredAfter, func() { r.forgetFailures(job.Name) })
		defer recovered.Stop()
	}
	return job.Pass(ctx)
}

// awaitNextPass waits for at least pause, and then until there is a change or, unless it is 0, next has passed.
func awaitNextPass(ctx context.Context, pause, next time.Duration, changes []<-chan struct{}) {
	due := ctx
	if next > 0 {
		var cancel context.CancelFunc
		due, cancel = context.WithTimeout(ctx, next)
		defer cancel()
	}
	task.Sleep(ctx, pause)
	awaitAny(append(changes, due.Done())...)
}

func awaitAny(channels ...<-chan struct{}) {
	cases := make([]reflect.SelectCase, len(channels))
	for i, c := range channels {
		cases[i] = reflect.SelectCase{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(c)}
	}
	reflect.Select(cases)
}
