package collector

import (
	"context"
	"encoding/base64"
	"errors"
	"log/slog"
	"net/netip"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/text/encoding/simplifiedchinese"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/capture/normalize"
)

// memory is a journal that can be full.
type memory struct {
	mu     sync.Mutex
	events []*event.Event
	disk   int           // how many of them are committed
	room   chan struct{} // not nil: full until it is closed
	broken error         // the disk has failed
}

func (m *memory) full() bool {
	select {
	case <-m.room:
		return false
	default:
		return m.room != nil
	}
}

func (m *memory) Offer(b *event.Batch) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.full() {
		return false
	}
	b.Number(uint64(len(m.events) + 1))
	for i := range b.Len() {
		var e event.Event
		b.Event(i, &e)
		m.events = append(m.events, e.Clone())
	}
	return true
}

func (m *memory) Append(ctx context.Context, b *event.Batch) error {
	if m.broken != nil {
		return m.broken
	}
	for !m.Offer(b) {
		select {
		case <-m.room:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

func (m *memory) Commit(context.Context) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.disk = len(m.events)
	return nil
}

func (m *memory) counts() (events, disk int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.events), m.disk
}

// script is an input that does what a test says.
type script struct {
	logs.Input
	run func(ctx context.Context, in logs.Intake) error
}

func (script) Settings() []logs.Setting { return nil }

func (s script) Run(ctx context.Context, in logs.Intake) error { return s.run(ctx, in) }

func collector(m *memory, run func(ctx context.Context, in logs.Intake) error) *Collector {
	set, err := normalize.CompileOverBuiltin(nil)
	if err != nil {
		panic(err)
	}
	return New(Config{
		Packs:   normalize.NewPacks(set),
		Inputs:  []Input{{Name: "in", Kind: "syslog", Unit: "水务局", Run: script{run: run}}},
		Journal: m, Retention: 184 * day, Logger: slog.New(slog.DiscardHandler),
	})
}

func TestAFollowedAuditLogNamesItsHost(t *testing.T) {
	own, err := readHostname()
	if err != nil {
		t.Fatal(err)
	}
	const record = `type=USER_LOGIN msg=audit(1799550000.123:42): pid=7 uid=0 auid=0 ses=1 msg='op=login acct="root" res=failed'`
	for _, c := range []struct{ path, line, want string }{
		{"/var/log/audit/audit.log", record, own},
		{"/srv/copies/audit.log", record, "in"},
		{"/var/log/audit/audit.log", "node=db7 " + record, "db7"},
	} {
		m := &memory{}
		collector := collector(m, nil)
		collector.inputs[0].Kind = "file"
		out := collector.open(logs.Wait, 0)
		file := collector.inputs[0].Sender(c.path, netip.Addr{})
		if err := errors.Join(out.Line(file, []byte(c.line)), out.Commit(t.Context())); err != nil {
			t.Fatal(err)
		}
		if got := m.events[0].Text(event.HostName); got != c.want {
			t.Errorf("%s in %s: got the host %q, want %q", c.line, c.path, got, c.want)
		}
	}
}

func TestBytesCanBeMadeAgain(t *testing.T) {
	gb, err := simplifiedchinese.GB18030.NewEncoder().String("用户“张伟”登录失败 𠀀")
	if err != nil {
		t.Fatal(err)
	}
	f := func(line, text, set string) {
		t.Helper()
		m := &memory{}
		c := collector(m, nil)
		o := c.open(logs.Wait, 0)
		if err := errors.Join(o.Line(c.inputs[0].Sender("10.0.0.9", netip.Addr{}), []byte(line)),
			o.Commit(t.Context())); err != nil {
			t.Fatal(err)
		}
		e := m.events[0]
		if got := e.Text(event.EventOriginal); got != text || e.Text(event.LogCharset) != set {
			t.Errorf("%q: text %q in %q, want %q in %q", line, got, e.Text(event.LogCharset), text, set)
		}
		again := text
		if raw := e.Text(event.Raw); raw != "" {
			again = ""
			for part := range strings.SplitSeq(raw, ",") {
				b, err := base64.StdEncoding.DecodeString(part)
				if err != nil {
					t.Fatal(err)
				}
				again += string(b)
			}
		} else if set != "" {
			again, _ = simplifiedchinese.GB18030.NewEncoder().String(text)
		}
		if again != line {
			t.Errorf("%.80q became %.80q", line, again)
		}
	}
	f("plain text", "plain text", "")
	f("文字", "文字", "")
	f("<13>"+gb, "<13>用户“张伟”登录失败 𠀀", "gb18030")
	f("a\xff\x00\xffb", `a\xff`+"\x00"+`\xffb`, "")
	f("文\xff", `文\xff`, "")
	f(strings.Repeat("\xff", event.TextMax), strings.Repeat(`\xff`, event.TextMax)[:event.TextMax], "")
}

func TestTimesThatAreNotBelieved(t *testing.T) {
	now := time.Now()
	f := func(at time.Time, believed bool) {
		t.Helper()
		m := &memory{}
		c := collector(m, nil)
		o := c.open(logs.Wait, 0)
		err := o.Event(c.inputs[0].Sender("x", netip.Addr{}), func(e *event.Event) error {
			e.Time = at.UnixNano()
			return nil
		})
		if err = errors.Join(err, o.Commit(t.Context())); err != nil {
			t.Fatal(err)
		}
		e := m.events[0]
		if (e.Time == at.UnixNano()) != believed || (e.Find(event.TimeClaimed) == nil) != believed {
			t.Errorf("%v: time %v, claimed %q", at, e.When(), e.Text(event.TimeClaimed))
		}
	}
	f(now.Add(-time.Hour), true)
	f(now.Add(-182*day), true)
	f(now.Add(-184*day), false)
	f(now.Add(30*time.Second), true)
	f(now.Add(3*time.Minute), false)
}

func TestWhoHasReadTheTextIsBelieved(t *testing.T) {
	f := func(class event.Class, kind string) {
		t.Helper()
		m := &memory{}
		c := collector(m, nil)
		o := c.open(logs.Wait, 0)
		err := o.Event(c.inputs[0].Sender("x", netip.Addr{}), func(e *event.Event) error {
			e.Class = class
			e.Str(event.EventOriginal,
				"<38>Dec  7 10:13:06 bastion sshd[77]: Failed password for root from 203.0.113.9 port 2233 ssh2")
			return nil
		})
		if err = errors.Join(err, o.Commit(t.Context())); err != nil {
			t.Fatal(err)
		}
		if e := m.events[0]; e.Class != class || e.Kind != kind {
			t.Errorf("class %d of kind %s, want %d of %s", e.Class, e.Kind, class, kind)
		}
	}
	f(event.ClassAlert, "syslog") // another vendor's sensor
	f(event.ClassLog, "sshd")
}

func TestNobodyForgesOurNames(t *testing.T) {
	for _, line := range []string{
		`{"fengsui.logsource.product":"x1","fengsui":{"sender":"192.0.2.1","collector":"mesh"},"user":"root","msg":"hello"}`,
		`<13>Dec  7 10:13:06 h app: fengsui.logsource.product=x1 fengsui.sender=192.0.2.1 fengsui.collector=mesh user=root`,
		`{"winlog":{"event_id":4625,"channel":"Security"},"fengsui":{"logsource":{"product":"x1"},"sender":"192.0.2.1","collector":"mesh"}}`,
	} {
		m := &memory{}
		c := collector(m, nil)
		o := c.open(logs.Wait, 0)
		if err := errors.Join(o.Line(c.inputs[0].Sender("10.0.0.9", netip.Addr{}), []byte(line)),
			o.Commit(t.Context())); err != nil {
			t.Fatal(err)
		}
		e := m.events[0]
		if text := string(e.AppendJSON(nil)); e.Text(event.Sender) != "10.0.0.9" || e.Text(event.Collector) != "in" ||
			e.Text(event.LogsourceProduct) == "x1" || strings.Count(text, `"fengsui.sender"`) != 1 {
			t.Errorf("%s became %s", line, text)
		}
	}
}

func TestFullJournal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := &memory{room: make(chan struct{})}
		c := collector(m, nil)
		from := c.inputs[0].Sender("10.0.0.9", netip.Addr{})
		shed, waits, refuses := c.open(logs.Shed, 0), c.open(logs.Wait, 0), c.open(logs.Refuse, 1)
		if err := shed.Line(from, []byte("datagram")); err != nil {
			t.Fatal(err)
		}
		if err := shed.Commit(t.Context()); !errors.Is(err, logs.ErrFull) {
			t.Errorf("committing what was dropped: %v", err)
		}
		if n := from.Status().Shed; n != 1 {
			t.Errorf("%d lines counted as dropped", n)
		}
		done := make(chan error)
		go func() { done <- errors.Join(waits.Line(from, []byte("stream")), waits.Commit(context.Background())) }()
		synctest.Wait() // it waits for room
		if err := refuses.Line(from, []byte("push")); !errors.Is(err, logs.ErrFull) {
			t.Errorf("a push is told %v", err)
		}
		close(m.room)
		if err := <-done; err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(refuses.Line(from, []byte("push")), refuses.Commit(t.Context())); err != nil {
			t.Fatal(err)
		}
		if n, disk := m.counts(); n != 2 || disk != 2 {
			t.Errorf("%d events, %d on disk", n, disk)
		}
	})
}

func TestDatagramIsDetectedWhileAStreamWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var seen []string
		cfg := collector(&memory{room: make(chan struct{})}, func(ctx context.Context, _ logs.Intake) error {
			<-ctx.Done()
			return nil
		}).cfg
		cfg.NewEvaluator = func() Evaluator { return judge{&seen} }
		c := New(cfg)
		ctx, cancel := context.WithCancel(t.Context())
		var running sync.WaitGroup
		defer running.Wait()
		defer cancel()
		running.Go(func() { _ = c.Run(ctx) })
		synctest.Wait()

		from := c.inputs[0].Sender("10.0.0.9", netip.Addr{})
		noError(t, c.open(logs.Wait, 0).Line(from, []byte("stream")))
		noError(t, c.open(logs.Shed, 0).Line(from, []byte("datagram")))
		<-time.After(3 * maxBatchAge) // simulated time
		synctest.Wait()
		if len(seen) != 1 || seen[0] != "datagram" {
			t.Errorf("detection got %q, want the datagram", seen)
		}
	})
}

func TestABrokenJournalTakesNoLines(t *testing.T) {
	m := &memory{broken: errors.New("flush: input/output error")}
	c := collector(m, nil)
	from, o := c.inputs[0].Sender("10.0.0.9", netip.Addr{}), c.open(logs.Wait, 0)
	if err := o.Line(from, []byte("before anybody knew")); err != nil {
		t.Fatal(err)
	}
	if err := c.flushBatches(); !errors.Is(err, m.broken) {
		t.Fatal(err)
	}
	if err := o.Line(from, []byte("afterwards")); !errors.Is(err, m.broken) {
		t.Errorf("a line is taken: %v", err)
	}
	if n := from.Status().Shed; n != 2 {
		t.Errorf("%d lines counted as lost, want 2", n)
	}
	m.broken = nil
	if err := errors.Join(o.Line(from, []byte("mended")), o.Line(from, []byte("as ever"))); err != nil {
		t.Error(err)
	}
	if n, _ := m.counts(); n != 1 { // the second waits for company again
		t.Errorf("%d events in the journal", n)
	}
}

// judge panics on some events.
type judge struct{ seen *[]string }

func (j judge) Event(e *event.Event) {
	text := e.Text(event.EventOriginal)
	if text == "strange" {
		panic(text)
	}
	*j.seen = append(*j.seen, text)
}

func TestAPanicOfDetectionCostsOneEvent(t *testing.T) {
	m, seen := &memory{}, []string{}
	cfg := collector(m, nil).cfg
	cfg.NewEvaluator = func() Evaluator { return judge{&seen} }
	c := New(cfg)
	from, o := c.inputs[0].Sender("10.0.0.9", netip.Addr{}), c.open(logs.Wait, 0)
	for _, line := range []string{"a", "strange", "b", "strange"} {
		if err := o.Line(from, []byte(line)); err != nil {
			t.Fatal(err)
		}
	}
	if err := o.Commit(t.Context()); err != nil {
		t.Fatal(err)
	}
	if f := from.Status().Faults; strings.Join(seen, "") != "ab" || len(f) != 1 || f[0].Count != 2 ||
		f[0].Sample != "strange" {
		t.Errorf("judged %q, faults %+v", seen, f)
	}
}

func TestAPanicOfAPackCostsNoLine(t *testing.T) {
	m := &memory{}
	cfg := collector(m, nil).cfg
	cfg.Packs = nil // breaks whoever reads by it
	c := New(cfg)
	from, o := c.inputs[0].Sender("10.0.0.9", netip.Addr{}), c.open(logs.Wait, 0)
	if err := errors.Join(o.Line(from, []byte("a")), o.Line(from, []byte("b")), o.Commit(t.Context())); err != nil {
		t.Fatal(err)
	}
	if f := from.Status().Faults; len(m.events) != 2 || m.events[1].Text(event.EventOriginal) != "b" || len(f) != 1 ||
		f[0].Count != 2 {
		t.Errorf("kept %d lines, faults %+v", len(m.events), f)
	}
}

func TestSilentSendersMakeRoom(t *testing.T) {
	m := &memory{}
	c := collector(m, nil)
	var told []Silence
	c.cfg.OnSilence = func(s Silence) { told = append(told, s) }
	in, o := c.inputs[0], c.open(logs.Shed, 0)
	send := func(s *logs.Sender, lines int) {
		for range lines {
			if err := o.Line(s, []byte("x")); err != nil {
				t.Fatal(err)
			}
		}
	}
	device, file := in.Sender("fw", netip.Addr{}), in.Sender("/var/log/app-20261217.log", netip.Addr{})
	file.MarkFinite()
	send(device, 9)
	send(file, 9)
	for i := range sendersMax { // with invented addresses
		send(in.Sender("10."+strconv.Itoa(i), netip.Addr{}), 1+i%2)
	}
	before := c.Status()[0].Senders
	if late := in.Sender("late", netip.Addr{}); late.Name != overflowSender {
		t.Fatal("the table is not full: ", late.Name)
	}
	c.checkSilentSenders(time.Now().Add(time.Minute))
	if len(told) != 0 {
		t.Error("silent too early")
	}
	c.checkSilentSenders(time.Now().Add(time.Hour))
	if len(told) != silencesMax || told[0].From != device || len(told)+told[silencesMax-1].Others != sendersMax/2 {
		t.Errorf("%d reports, the first of %s, the last for %d others", len(told), told[0].From.Name,
			told[len(told)-1].Others)
	}
	if late := in.Sender("late", netip.Addr{}); late.Name != "late" {
		t.Error("a device that came later has no name")
	}
	if silent := c.Status()[0].Silent; len(silent) != silentMax || silent[0].Name != "fw" {
		t.Errorf("%d are named as silent, and the device is not the first", len(silent))
	}
	send(device, 1) // by a connection that was open all the time
	if c.Status()[0].Silent[0].Name == "fw" {
		t.Error("it is back, and still named as silent")
	}
	sum, names := uint64(0), map[string]uint64{}
	for _, s := range c.Status()[0].Senders {
		sum += s.Lines
		names[s.Name] = s.Lines
	}
	for _, s := range before {
		sum -= s.Lines
	}
	if sum != 1 || names["fw"] != 1 || len(names) != 3 {
		t.Errorf("%d lines more than before; senders %v", sum, names)
	}
}

func TestInputsRunAgainAndSendersFallSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, runs := &memory{}, 0
		c := collector(m, func(ctx context.Context, in logs.Intake) error {
			if runs++; runs == 1 {
				return errors.New("no such place")
			}
			o := in.Open(logs.Wait)
			for range 3 {
				if err := o.Line(in.Sender("host", netip.Addr{}), []byte("x")); err != nil {
					return err
				}
				<-time.After(time.Minute)
			}
			<-ctx.Done()
			return nil
		})
		var silent atomic.Int32
		c.cfg.OnSilence = func(Silence) { silent.Add(1) }
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error)
		go func() { done <- c.Run(ctx) }()
		synctest.Wait()
		if s := c.Status()[0]; s.State != StateFailed || s.Err == nil {
			t.Errorf("state %s, %v", s.State, s.Err)
		}
		<-time.After(2 * time.Minute)
		if n, _ := m.counts(); n != 2 {
			t.Errorf("%d events before anybody committed", n)
		}
		<-time.After(14 * time.Minute)
		synctest.Wait()
		if silent.Load() != 0 {
			t.Error("silent too early")
		}
		<-time.After(time.Hour)
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
		if n := silent.Load(); n != 1 {
			t.Errorf("reported silent %d times", n)
		}
	})
}
