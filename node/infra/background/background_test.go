package background

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/federation/task"
)

var errBroken = errors.New("broken")

// fakeCluster is a site whose leader the test chooses. The runner's node is n1.
type fakeCluster struct {
	mu      sync.Mutex
	leader  string
	changed chan struct{}
}

func (c *fakeCluster) IsLeader() bool {
	leader, _ := c.Leader()
	return leader == "n1"
}

func (c *fakeCluster) Leader() (string, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.leader, c.leader != ""
}

func (c *fakeCluster) LeaderWatch() <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.changed
}

func (c *fakeCluster) elect(leader string) {
	c.mu.Lock()
	c.leader = leader
	close(c.changed)
	c.changed = make(chan struct{})
	c.mu.Unlock()
	synctest.Wait()
}

// start runs a job until the test ends.
func start(t *testing.T, leader string, job Job) (*Runner, *fakeCluster) {
	t.Helper()
	cluster := &fakeCluster{leader: leader, changed: make(chan struct{})}
	r := &Runner{Cluster: cluster}
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() { r.Run(t.Context(), job) })
	synctest.Wait()
	return r, cluster
}

func advance(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

func statusOf(r *Runner) Status {
	if list := r.Statuses(); len(list) > 0 {
		return list[0]
	}
	return Status{}
}

func checkPasses(t *testing.T, r *Runner, when string, want uint64) {
	t.Helper()
	if got := statusOf(r).Passes; got != want {
		t.Fatalf("%s: got %d passes, want %d", when, got, want)
	}
}

func checkFailing(t *testing.T, r *Runner, when string, want bool) {
	t.Helper()
	if got := statusOf(r); got.IsFailing != want {
		t.Fatalf("%s: got %+v, want IsFailing = %v", when, got, want)
	}
}

func succeed(context.Context) error { return nil }
func fail(context.Context) error    { return errBroken }

func TestJobRunsOnlyWhileItsNodeLeads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var terms atomic.Int32
		countTerm := func(context.Context) { terms.Add(1) }
		r, cluster := start(t, "n2", Job{Pass: Every(time.Minute, succeed), Begin: countTerm})
		advance(time.Hour)
		checkPasses(t, r, "on a follower", 0)
		cluster.elect("n1")
		checkPasses(t, r, "after the election", 1)
		advance(2 * time.Minute)
		checkPasses(t, r, "two intervals later", 3)
		cluster.elect("n2")
		advance(time.Hour)
		checkPasses(t, r, "after the loss of leadership", 3)
		cluster.elect("n1")
		if got := terms.Load(); got != 2 {
			t.Errorf("Begin was called %d times, want 2", got)
		}
	})
}

func TestJobMakesNoPassBeforeItsLostTermIsEnded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, cluster := start(t, "n1", Job{Pass: Every(time.Minute, succeed)})
		cluster.mu.Lock()
		cluster.leader = "n2" // the watchers have not been woken yet
		cluster.mu.Unlock()
		advance(time.Hour)
		checkPasses(t, r, "after the loss of leadership", 1)
		cluster.elect("n1")
		checkPasses(t, r, "after it has returned", 2)
	})
}

func TestChangesStartAPassAfterThePause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		signal := make(chan struct{}, 1)
		r, _ := start(t, "n1", Job{
			Pass: Every(0, succeed), Watch: []Watch{OnSignal(signal)}, Delay: time.Minute, Pause: time.Second,
		})
		checkPasses(t, r, "before the delay", 0)
		advance(time.Hour)
		checkPasses(t, r, "without a change", 1)
		signal <- struct{}{}
		synctest.Wait()
		checkPasses(t, r, "after a change", 2)
		signal <- struct{}{}
		advance(time.Second - 1)
		checkPasses(t, r, "during the pause", 2)
		advance(1)
		checkPasses(t, r, "after the pause", 3)
	})
}

func TestFailedPassesBackOff(t *testing.T) {
	alwaysChanged := make(chan struct{})
	close(alwaysChanged)
	for name, c := range map[string]struct {
		watch []Watch
		want  []float64 // seconds between passes
	}{
		"without changes":       {nil, []float64{1, 2, 4, 8, 16, 32, 60, 60}},
		"with constant changes": {[]Watch{OnSignal(alwaysChanged)}, []float64{1, 1, 1, 1, 1.6, 3.2, 6, 6}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				starts := make(chan time.Time, 100)
				start(t, "n1", Job{Watch: c.watch, Pass: Every(AtOnce, func(context.Context) error {
					starts <- time.Now()
					return errBroken
				})})
				var got []float64
				for last := <-starts; len(got) < len(c.want); {
					at := <-starts
					got = append(got, at.Sub(last).Seconds())
					last = at
				}
				if !slices.Equal(got, c.want) {
					t.Errorf("got delays %v, want %v", got, c.want)
				}
			})
		})
	}
}

func TestJobIsFailingAfterAMinuteAndUntilAPassSucceeds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var isRepaired atomic.Bool
		began := time.Now()
		r, _ := start(t, "n1", Job{Name: "test", Pass: Every(time.Hour, func(context.Context) error {
			if isRepaired.Load() {
				return nil
			}
			return errBroken
		})})
		advance(59 * time.Second)
		checkFailing(t, r, "within a minute", false)
		advance(4 * time.Second)
		want := Status{
			Name: "test", Passes: 7, Failures: 7, FailuresInRow: 7, Since: began, LastError: "broken", IsFailing: true,
		}
		if got := statusOf(r); got != want {
			t.Fatalf("got %+v, want %+v", got, want)
		}
		isRepaired.Store(true)
		advance(time.Minute)
		if got, want := statusOf(r), (Status{Name: "test", Passes: 8, Failures: 7}); got != want {
			t.Errorf("after the repair: got %+v, want %+v", got, want)
		}
	})
}

func TestSomeFailuresAreNoAlarm(t *testing.T) {
	hourly := task.Backoff{First: time.Hour, Max: time.Hour}
	var passes atomic.Int32
	failEveryOther := func(context.Context) error {
		if passes.Add(1)%2 == 1 {
			return errBroken
		}
		return nil
	}
	for name, c := range map[string]struct {
		leader string
		job    Job
	}{
		"single failures":         {"n1", Job{Pass: Every(time.Minute, failEveryOther)}},
		"two failures, far apart": {"n1", Job{Pass: Every(0, fail), Retry: hourly}},
		"a site without a leader": {"", Job{Pass: Every(0, fail), EveryNode: true}},
		"reported elsewhere":      {"n1", Job{Pass: Every(0, fail), NoAlarm: true}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r, _ := start(t, c.leader, c.job)
				for range 90 {
					advance(time.Minute)
					checkFailing(t, r, name, false)
				}
				if got := statusOf(r).Failures; got < 2 {
					t.Errorf("got %d failures, want at least 2", got)
				}
			})
		})
	}
}

func TestLossOfLeadershipInterruptsAPassAndEndsTheAlarm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var hangs, isHanging atomic.Bool
		r, cluster := start(t, "n1", Job{Pass: Every(0, func(ctx context.Context) error {
			if hangs.Load() {
				isHanging.Store(true)
				<-ctx.Done()
				isHanging.Store(false)
			}
			return errBroken
		})})
		advance(2 * time.Minute)
		hangs.Store(true)
		advance(5 * time.Minute)
		checkFailing(t, r, "while a pass hangs", true)
		failures := statusOf(r).Failures
		cluster.elect("n2")
		checkFailing(t, r, "on a follower", false)
		if got := statusOf(r).Failures; isHanging.Load() || got != failures {
			t.Errorf("got %d failures and hanging = %v, want %d and false", got, isHanging.Load(), failures)
		}
	})
}

func TestContinuousJobRecoversByRunning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var isRepaired atomic.Bool
		r, _ := start(t, "n1", Job{Continuous: true, Pass: Every(AtOnce, func(ctx context.Context) error {
			if isRepaired.Load() {
				<-ctx.Done()
			}
			return errBroken
		})})
		advance(5 * time.Minute)
		checkFailing(t, r, "before the repair", true)
		isRepaired.Store(true)
		advance(2 * time.Minute)
		checkFailing(t, r, "after the repair", false)
	})
}

func TestPanicStopsTheOtherJobsAndReachesTheCaller(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		err := task.Catch(func() error {
			new(Runner).Run(t.Context(),
				Job{Name: "sound", Pass: Every(time.Second, succeed)},
				Job{Name: "buggy", Pass: Every(0, func(context.Context) error { panic("bug") })})
			return nil
		})
		if p, ok := errors.AsType[*task.Panic](err); !ok || p.Value != "bug" {
			t.Errorf("got %v, want the panic", err)
		}
	})
}

func TestAFailedSaveIsRetriedAndReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &Runner{Cluster: &fakeCluster{leader: "n2"}}
		var isDiskFull atomic.Bool
		var saves atomic.Int64
		save := func() error {
			if isDiskFull.Load() {
				return errBroken
			}
			saves.Add(1)
			return nil
		}
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { ended <- r.SaveEvery(ctx, "save baselines", time.Hour, save) }()

		isDiskFull.Store(true)
		advance(time.Hour + 5*time.Minute)
		checkFailing(t, r, "with a full disk", true)
		isDiskFull.Store(false)
		advance(2 * time.Minute)
		checkFailing(t, r, "with free space", false)
		stop()
		if err := <-ended; err != nil || saves.Load() != 2 {
			t.Errorf("got %d saves and %v, want a retry and a last save", saves.Load(), err)
		}
	})
}
