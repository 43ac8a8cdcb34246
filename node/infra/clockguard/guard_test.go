package clockguard

import (
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"
)

const (
	day  = 24 * time.Hour
	year = 365 * day
)

// machine simulates a computer whose system clock is wrong by offset.
type machine struct {
	*testing.T
	dir      string
	trueTime time.Time
	offset   time.Duration
	uptime   time.Duration
	boots    int
	guard    *Guard
}

func newMachine(t *testing.T) *machine {
	m := &machine{T: t, dir: t.TempDir(), trueTime: time.Date(2027, 3, 1, 12, 0, 0, 0, time.UTC)}
	m.start()
	return m
}

func (m *machine) systemTime() time.Time { return m.trueTime.Add(m.offset) }

func (m *machine) start() {
	clocks := source{
		bootID: fmt.Sprint("boot ", m.boots),
		read:   func() reading { return reading{Time: m.systemTime(), Uptime: m.uptime} },
	}
	m.guard = open(Config{Dir: m.dir, DataFiles: []string{"*.db"}, Logger: slog.New(slog.DiscardHandler)}, clocks)
}

func (m *machine) stop() {
	if err := m.guard.Save(); err != nil {
		m.Fatal(err)
	}
}

// run lets time pass while the guard watches.
func (m *machine) run(d time.Duration) {
	m.guard.Status()
	m.trueTime = m.trueTime.Add(d)
	m.uptime += d
	m.guard.Status()
}

func (m *machine) reboot(downtime, offset time.Duration) {
	m.stop()
	m.boots++
	m.trueTime = m.trueTime.Add(downtime)
	m.uptime = time.Minute
	m.offset = offset
	m.start()
}

func (m *machine) wantReason(want string) {
	m.Helper()
	status := m.guard.Status()
	if status.Reason != want || status.Trusted != (want == "") || (status.Problem() == "") != status.Trusted {
		m.Fatalf("got %+v, want the reason %q", status, want)
	}
}

func (m *machine) wantAge(stamp time.Time, want time.Duration) {
	m.Helper()
	if got := m.guard.Age(stamp); got != want {
		m.Fatalf("the age is %s, want %s", got, want)
	}
}

func TestJumpAheadAgesNothingAndEndsWithItsCorrection(t *testing.T) {
	for _, offset := range []time.Duration{2 * time.Hour, day, 30 * day, year, 70 * year} {
		m := newMachine(t)
		stamp := m.systemTime()
		m.offset = offset
		m.wantAge(stamp, 0)
		m.wantReason(ReasonJumpedAhead)
		m.run(3 * day)
		m.wantAge(stamp, 3*day)
		m.offset = 0
		m.wantReason("")
		m.wantAge(stamp, 3*day)
	}
}

func TestJumpSurvivesRestartsAndReboots(t *testing.T) {
	m := newMachine(t)
	stamp := m.systemTime()
	m.reboot(time.Minute, year)
	m.wantReason(ReasonLongDowntime)
	m.stop()
	m.start()
	m.reboot(time.Minute, year)
	m.wantReason(ReasonLongDowntime)
	m.wantAge(stamp, 0)
	m.offset = 0
	m.wantReason("")
}

func TestOrdinaryStopsNeedNoConfirmation(t *testing.T) {
	m := newMachine(t)
	m.reboot(11*time.Hour, 0)
	m.wantReason("")

	// The uptime proves how long the node was stopped.
	m.stop()
	m.trueTime = m.trueTime.Add(90 * day)
	m.uptime += 90 * day
	m.start()
	m.wantReason("")

	for range 400 {
		m.offset += 10 * time.Second
		m.run(day + time.Minute)
		m.wantReason("")
	}
}

func TestSmallStepsAddUpToAJump(t *testing.T) {
	m := newMachine(t)
	for range 3 {
		m.offset += 40 * time.Minute
		m.run(time.Minute)
	}
	m.wantReason(ReasonJumpedAhead)
}

func TestLongShutdownCatchesUpAfterConfirmation(t *testing.T) {
	m := newMachine(t)
	stamp := m.systemTime()
	m.reboot(200*day, 0)
	m.wantAge(stamp, 0)
	if got := m.guard.UnconfirmedSpanAge(stamp, stamp); got != 200*day {
		t.Errorf("the unconfirmed age is %s", got)
	}

	if _, ok := errors.AsType[*MismatchError](m.guard.Confirm(stamp)); !ok {
		t.Fatal("another time than the clock's was confirmed")
	}
	if err := m.guard.Confirm(m.systemTime()); err != nil {
		t.Fatal(err)
	}
	m.start()
	m.wantReason("")
	m.wantAge(stamp, 200*day)
}

func TestDeadlinesFollowTheClockThatSetThem(t *testing.T) {
	m := newMachine(t)
	before := m.systemTime()
	m.offset = year
	after := m.systemTime()
	m.run(time.Hour)
	for _, created := range []time.Time{before, after} {
		if m.guard.HasPassed(created, created.Add(2*time.Hour)) || !m.guard.HasPassed(created, created.Add(time.Hour)) {
			t.Errorf("an hour after %s, the wrong deadlines have passed", created)
		}
	}
}

func TestDataWrittenWhileTheClockWasBehindKeepsItsTrueAge(t *testing.T) {
	m := newMachine(t)
	reallyOld := m.systemTime().Add(-200 * day)
	m.offset = -year
	m.wantReason(ReasonJumpedBack)
	m.run(time.Hour)
	backdated := m.systemTime()
	m.reboot(0, 0)
	m.wantReason("")
	m.run(day)
	m.wantAge(backdated, day)
	m.wantAge(reallyOld, 201*day+time.Hour)
	if got := m.guard.SpanAge(backdated.Truncate(day), backdated.Truncate(day).Add(day)); got != day {
		t.Errorf("the day that holds it is %s old", got)
	}
}

func TestPeerConfirmsOnlyTheTimeThatItShows(t *testing.T) {
	m := newMachine(t)
	m.reboot(30*day, year)
	m.guard.CompareWithPeer("n2", m.trueTime)
	m.wantReason(ReasonLongDowntime)
	m.offset = 0
	m.wantReason(ReasonLongDowntime)
	m.guard.CompareWithParent(m.trueTime)
	m.wantReason("")
}

func TestNothingIsDeletedAheadOfTheParent(t *testing.T) {
	m := newMachine(t)
	stamp := m.systemTime().Add(-100 * day)
	m.guard.CompareWithParent(m.trueTime.Add(-30 * day))
	m.wantReason(ReasonAheadOfParent)
	m.wantAge(stamp, 70*day)

	if err := m.guard.Confirm(m.systemTime()); err != nil {
		t.Fatal(err)
	}
	m.start()
	m.guard.CompareWithParent(m.trueTime.Add(-30 * day))
	m.wantReason("")
	m.wantAge(stamp, 100*day)
}

func TestWithoutItsFileTheGuardGoesByTheData(t *testing.T) {
	for _, content := range []string{"", "{damaged", "{}"} {
		m := newMachine(t)
		data := filepath.Join(m.dir, "state.db")
		if err := errors.Join(os.WriteFile(data, nil, 0o600), os.Chtimes(data, m.trueTime, m.trueTime)); err != nil {
			t.Fatal(err)
		}
		if content != "" {
			if err := os.WriteFile(filepath.Join(m.dir, FileName), []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		m.start()
		m.wantReason("")
		m.offset = year
		m.start()
		m.wantReason(ReasonLongDowntime)
	}
}

func TestRestoredDirectoryStartsAtTheTimeOfItsBackup(t *testing.T) {
	m := newMachine(t)
	if err := SetLastKnownTime(m.dir, m.trueTime); err != nil {
		t.Fatal(err)
	}
	m.offset = year
	m.start()
	m.wantAge(m.trueTime, 0)
}

// TestNothingIsEverOlderThanItReallyIs plays random jumps, reboots and corrections, none of them confirmed.
func TestNothingIsEverOlderThanItReallyIs(t *testing.T) {
	offsets := []time.Duration{0, 0, day, -day, 30 * day, -30 * day, year, -year}
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 1))
		m := newMachine(t)
		type record struct{ stamp, written time.Time }
		var records []record
		for range 100 {
			offset := offsets[random.IntN(len(offsets))]
			if random.IntN(10) == 0 {
				m.reboot(time.Minute, offset)
			}
			m.offset = offset
			m.run(time.Duration(random.Int64N(int64(5 * day))))
			records = append(records, record{m.systemTime(), m.trueTime})
			for _, r := range records {
				if age, truth := m.guard.Age(r.stamp), m.trueTime.Sub(r.written); age > truth+Tolerance {
					t.Fatalf("seed %d: a record counts as %s old, and is %s", seed, age, truth)
				}
			}
		}
		if n := len(m.guard.state.Backdated); n > maxBackdatedPeriods {
			t.Fatalf("seed %d: %d periods are kept", seed, n)
		}
	}
}
