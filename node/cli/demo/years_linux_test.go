package demo

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"fengsui/federation/task"
	"fengsui/internal/chinatime"
	"fengsui/internal/testenv/shiftclock"
)

var yearsPatience = flag.Duration("years.patience", 3*time.Minute, "how long TestThreeYears waits for one condition")

const (
	oneDay = 24 * time.Hour
	// A violated assertion is likely to be violated on the next day too. It then gets less time and fewer lines.
	patienceAfterViolation = 3 * time.Second
	maxPrintedViolations   = 6
)

// yearsTest is a province, a city and two counties whose clocks are stepped from one working day to the next.
type yearsTest struct {
	*scenario
	t   *testing.T
	ctx context.Context

	sites                       []*yearsSite // parents first
	province, city, busy, small *yearsSite

	// The timers of the nodes fire at each step. The test's own clock shows the same date, but its deadlines stay real.
	nodeClock, ownClock *shiftclock.Clock
	clockOffset         time.Duration
	steppedDays         map[string]bool
	workdays            int

	mu         sync.Mutex
	orders     []*expectedOrder
	assertions map[string]*assertionStats
}

type assertionStats struct {
	checked, violated int
	waited            time.Duration
}

// yearsPlan says when the bad days come. Months count from 0.
type yearsPlan struct {
	firstMonth                  time.Month
	months                      int
	fullDisk, deadCity, restore int
}

// TestThreeYears runs real processes through three years, on four working days of each month. With -short it runs the
// last five months of a year, which have the same bad days but are too few for heap and disk to level off.
func TestThreeYears(t *testing.T) {
	program := os.Getenv("FENGSUI_YEARS_PROGRAM")
	if program == "" {
		t.Skip("takes minutes: make e2e NAME=years")
	}
	plan := yearsPlan{firstMonth: time.January, months: 36, deadCity: 8, fullDisk: 15, restore: 19}
	if testing.Short() {
		plan = yearsPlan{firstMonth: time.August, months: 5, deadCity: 1, fullDisk: 2, restore: 3}
	}
	y := newYearsTest(t, program)
	defer y.printFigures(time.Now())

	// The kernel dates files by the real clock, and those dates must not lie in the nodes' future.
	month := time.Date(time.Now().Year()+2, plan.firstMonth, 1, 0, 0, 0, 0, chinatime.Zone())
	y.stepTo(month.Add(10 * time.Minute))
	y.startSites()
	for i := range plan.months {
		y.runMonth(plan, i, month)
		month = month.AddDate(0, 1, 0)
	}
	if !testing.Short() {
		y.checkLevelledOff()
	}

	// A restart shows what was in force only in memory.
	for _, s := range y.sites {
		y.restart(s, false /* crash */)
	}
	y.work()
	y.forEachSite(y.checkHosts)
	y.forEachSite(y.checkOldReports)
	y.forEachSite(func(s *yearsSite) {
		_, err := y.run(s, "audit", "verify")
		y.assert("the audit verifies", s, err)
	})
}

func newYearsTest(t *testing.T, program string) *yearsTest {
	y := &yearsTest{t: t, nodeClock: shiftclock.New(t), ownClock: shiftclock.New(t), assertions: map[string]*assertionStats{}}
	buildSteppedProgram(t, program)
	y.must(y.ownClock.InstallHere())
	lab, err := NewLab(LabConfig{Binary: program, Environ: []string{y.nodeClock.Env(), "GOMAXPROCS=1"}})
	y.must(err)
	y.scenario = &scenario{lab: lab, opts: Options{Bare: true}}
	y.ctx = t.Context()
	y.steppedDays = map[string]bool{}
	t.Cleanup(func() {
		lab.keepDir = t.Failed()
		if lab.keepDir {
			t.Logf("data, logs and heap profiles stay in %s", lab.Dir)
		}
		y.must(lab.Close())
	})
	return y
}

// runMonth works from the first minutes of a month to its last hour, and then issues its reports. Both ends test that
// periods are cut by Beijing time.
func (y *yearsTest) runMonth(plan yearsPlan, index int, month time.Time) {
	y.work()

	y.stepTo(month.Add(7*oneDay + 9*time.Hour))
	switch index {
	case plan.deadCity:
		y.loseCityForWeek()
	case plan.fullDisk:
		y.startOnFullDisk(y.small)
	case plan.restore:
		y.loseDiskAndRestore(y.small)
	default:
		// The other sites run without a restart, so that a leak shows in their heaps.
		y.restart(y.small, index%2 == 1 /* crash */)
		y.work()
	}

	y.stepTo(month.Add(19*oneDay + 15*time.Hour))
	y.giveMonthlyOrders()
	y.forEachCounty(y.handleIncident)
	y.work()
	y.forEachSite(y.checkHosts)

	next := month.AddDate(0, 1, 0)
	y.stepTo(next.Add(-time.Hour))
	y.work()
	y.forEachSite(y.measureFootprint)

	y.stepTo(next.Add(10 * time.Minute))
	y.awaitDelivery()
	y.forEachSite(func(s *yearsSite) { y.issueReports(s, month) })
	y.t.Logf("%s: %s", month.Format("2006-01"), y.describeFootprints())
}

// work runs one working day, and checks what must hold on every day.
func (y *yearsTest) work() {
	y.workdays++
	y.forEachCounty(func(s *yearsSite) {
		y.sendScans(s)
		y.triageScans(s)
	})
	y.awaitDelivery()
	y.forEachCounty(y.checkBlocks)
	y.forEachSite(y.checkOrderList)
	y.forEachSite(y.checkLosses)
}

// stepTo sets all clocks forward. Every link then times out, and connects again.
func (y *yearsTest) stepTo(date time.Time) {
	step := time.Until(date).Truncate(time.Second)
	y.clockOffset += step
	y.ownClock.Set(y.clockOffset)
	y.nodeClock.Set(y.clockOffset)
	y.nodeClock.FireTimers(step)
	y.steppedDays[formatToday()] = true
	y.forEachSite(y.awaitLink)
}

// forEachSite calls do for all running sites at once. It ends the test if a node has ended by itself.
func (y *yearsTest) forEachSite(do func(*yearsSite)) {
	var wg sync.WaitGroup
	for _, s := range y.sites {
		switch {
		case s.isDown:
		case s.PID() == 0:
			wg.Wait()
			y.must(s.failure(errors.New("exited unexpectedly")))
		default:
			wg.Go(func() { do(s) })
		}
	}
	wg.Wait()
}

func (y *yearsTest) forEachCounty(do func(*yearsSite)) {
	y.forEachSite(func(s *yearsSite) {
		if s == y.busy || s == y.small {
			do(s)
		}
	})
}

// must ends the test after an error that leaves nothing to check.
func (y *yearsTest) must(err error) {
	y.t.Helper()
	if err != nil {
		y.t.Fatalf("%s: %v", formatToday(), withProcessLog(err))
	}
}

func withProcessLog(err error) error {
	if failed, ok := errors.AsType[*ProcessError](err); ok {
		return fmt.Errorf("%w: %q", err, failed.Log)
	}
	return err
}

// today returns the stepped time. It has no monotonic reading, by which comparisons would miss the steps.
func today() time.Time { return time.Now().Round(0).In(chinatime.Zone()) }

func formatToday() string { return today().Format(time.DateOnly) }

func (y *yearsTest) updateStats(assertion string, update func(*assertionStats)) {
	y.mu.Lock()
	defer y.mu.Unlock()
	if y.assertions[assertion] == nil {
		y.assertions[assertion] = &assertionStats{}
	}
	update(y.assertions[assertion])
}

// assert records whether an assertion holds at a site. The test goes on in either case.
func (y *yearsTest) assert(assertion string, s *yearsSite, violation error) (holds bool) {
	y.updateStats(assertion, func(stats *assertionStats) {
		stats.checked++
		if violation == nil {
			return
		}
		stats.violated++
		if stats.violated <= maxPrintedViolations {
			y.t.Errorf("%s at %s: %q is violated: %v", formatToday(), s.Site, assertion, withProcessLog(violation))
		}
	})
	return violation == nil
}

// await asserts that check soon returns nil.
func (y *yearsTest) await(assertion string, s *yearsSite, check func() error) (holds bool) {
	patience := *yearsPatience
	y.updateStats(assertion, func(stats *assertionStats) {
		if stats.violated > 0 {
			patience = patienceAfterViolation
		}
	})
	began := time.Now()
	err := check()
	for err != nil && time.Since(began) < patience && task.Sleep(y.ctx, 50*time.Millisecond+time.Since(began)/5) {
		err = check()
	}
	y.updateStats(assertion, func(stats *assertionStats) { stats.waited += time.Since(began) })
	return y.assert(assertion, s, err)
}

func (y *yearsTest) printFigures(began time.Time) {
	for _, name := range slices.Sorted(maps.Keys(y.assertions)) {
		stats := y.assertions[name]
		y.t.Logf("%5d checks, %3d violated, %4.0f s waited: %s", stats.checked, stats.violated, stats.waited.Seconds(), name)
	}
	for _, s := range y.sites {
		y.t.Logf("%s: %d alerts generated, %d reports signed; own alerts %v; losses %v; days with a health warning %v",
			s.Site, len(s.alerts), len(s.reports), s.platformRules, s.losses, s.warningDays)
	}
	y.t.Logf("%d working days and %d orders in %v", y.workdays, len(y.orders), time.Since(began).Round(time.Second))
}
