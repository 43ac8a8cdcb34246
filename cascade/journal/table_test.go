package journal

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/wire"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

func spec() fsm.Spec { return fsm.Spec{Name: "journal", Kinds: Kinds(), Table: NewTable()} }

// producer forms batches as a node does.
type producer struct {
	t       testing.TB
	codec   *Codec
	sealer  *gmcrypto.Sealer
	process Process
	clock   time.Time
}

func newProducer(t testing.TB, name byte) *producer {
	t.Helper()
	s, err := gmcrypto.NewSealer(make([]byte, 16))
	if err != nil {
		t.Fatal(err)
	}
	return &producer{t: t, codec: codec(t), sealer: s, process: Process{name}, clock: time.Unix(1_700_000_000, 0)}
}

func (p *producer) command(kind uint16, body []byte) ledger.Command {
	p.clock = p.clock.Add(time.Second)
	return ledger.Command{Kind: kind, Version: 1, At: p.clock, ID: [16]byte{byte(kind), 1}, Body: body}
}

func (p *producer) append(class wire.Class, number uint64, n int) ledger.Command {
	p.t.Helper()
	b, err := p.codec.Form(sample(n))
	if err != nil {
		p.t.Fatal(err)
	}
	f := Formed{
		Origin:  "440106",
		Class:   class,
		Process: p.process,
		Number:  number,
		Outline: b.Outline,
		Sealed:  b.Seal(p.sealer, class),
	}
	return p.command(KindAppend, f.Encode())
}

func TestTable(t *testing.T) {
	p := newProducer(t, 1)
	run := RunRef{wire.ClassAlert, 1}
	results := fsmtest.RoundTrip(t, spec(),
		p.append(wire.ClassAlert, 1, 3),
		p.append(wire.ClassAlert, 1, 3), // offered again
		p.append(wire.ClassAlert, 3, 3), // one is missing
		p.append(wire.ClassAlert, 2, 2),
		p.append(wire.ClassAlarm, 1, 1), // each class counts for itself
		p.command(KindNewEpoch, NewEpochBody("440106", 1_700_000_001)),
		p.append(wire.ClassAlert, 3, 4),
		p.command(KindClose, CloseBody(run)),
		p.command(KindDrop, DropBody(run, 3)), // refused: nobody holds it
		p.command(KindSealed, SealedBody(run, Hash{7}, 99, 3)),
		p.command(KindHeld, HeldBody("n1", true, run)),
		p.command(KindSealed, SealedBody(run, Hash{8}, 98, 3)), // still replaceable
		p.command(KindHeld, HeldBody("n1", true, run)),
		p.command(KindDrop, DropBody(run, 3)), // refused: one of three holds it
		p.command(KindHeld, HeldBody("n2", true, run)),
		p.command(KindSealed, SealedBody(run, Hash{9}, 97, 3)), // refused: a majority holds another
		p.command(KindDrop, DropBody(run, 3)),
		p.command(KindExpire, ExpireBody(run, true)), // refused: the law
		p.command(KindHold, HoldBody(run, true)),
		p.command(KindAppend, []byte{1}), // refused: nonsense
		p.command(KindNote,
			(&Note{Origin: "440106", Class: wire.ClassAudit, Type: "audit", What: []byte("{}")}).Encode()),
		// refused: another site's
		p.command(KindNote,
			(&Note{Origin: "440111", Class: wire.ClassAudit, Type: "audit", What: []byte("{}")}).Encode()),
		// refused: a person holds it
		p.command(KindTrim, TrimBody(run, Hash{10}, 50)),
		p.command(KindHold, HoldBody(run, false)),
		p.command(KindTrim, TrimBody(run, Hash{11}, 50)),
		p.command(KindTrim, TrimBody(run, Hash{10}, 50)), // another takes its place
		p.command(KindHeld, HeldNextBody("n1", run)),
		p.command(KindTrimmed, TrimmedBody(run, Hash{10}, 3, nil)), // refused: one of three holds it
		p.command(KindHeld, HeldNextBody("n2", run)),
		p.command(KindTrimmed, TrimmedBody(run, Hash{11}, 3, nil)), // refused: another one is held
		p.command(KindTrimmed, TrimmedBody(run, Hash{10}, 3,
			[]Stretch{{Stream{"440106", 1_700_000_001, wire.ClassAlert}, Link{First: 2, Last: 4}}})),
	)
	refused := map[int]string{
		8:  "majority",
		13: "majority",
		15: "segment already",
		17: "6 months",
		19: "formed batch",
		21: "of \"440111\"",
		22: "person",
		27: "majority",
		29: "majority",
	}
	for i, r := range results {
		want, no := refused[i]
		if no != (r.Err != nil) || no && !strings.Contains(r.Err.Error(), want) {
			t.Errorf("command %d: %v, want %q", i, r.Err, want)
		}
	}
	for i, want := range map[int]Answer{
		0: {Taken, 1_700_000_001, 1},
		1: {Verdict: Recognised},
		2: {Verdict: Early, First: 2},
		3: {Taken, 1_700_000_001, 4},
		4: {Taken, 1_700_000_001, 1},
		6: {Taken, 1_700_000_006, 1},
	} {
		if got, err := DecodeAnswer(results[i].Value); err != nil || got != want {
			t.Errorf("command %d: %+v, %v, want %+v", i, got, err, want)
		}
	}
}

// Whoever invents lives and sites gets so many and no more; everybody else is as free as before.
func TestBudgets(t *testing.T) {
	f := fsmtest.Open(t, spec())
	p := newProducer(t, 1)
	grant := func(by, origin identity.Site, epoch uint32) error {
		s := &Signed{
			Statement: Statement{
				Kind: StatementGrant,
				By:   by,
				Lane: Stream{Origin: origin, Epoch: epoch},
				Head: Hash{1},
			},
		}
		return fsmtest.Apply(t, f, p.command(KindAttest, AttestBody(s)))[0].Err
	}
	taken := 0
	for i := range 20 {
		if grant("440100", "440106", uint32(i+1)) == nil {
			taken++
		}
	}
	if taken != maxEpochBurst {
		t.Errorf("%d lives at once, want %d", taken, maxEpochBurst)
	}
	p.clock = p.clock.Add(time.Hour)
	if err := grant("440100", "440106", 99); err != nil {
		t.Errorf("an hour later: %v", err)
	}
	sites := 0
	for i := range OriginsMax + 10 {
		if grant("440106", identity.Site(fmt.Sprintf("440106%03d", i)), 1) == nil {
			sites++
		}
	}
	if sites != OriginsMax {
		t.Errorf("%d sites below one, want %d", sites, OriginsMax)
	}
	if err := grant("440100", "440111", 1); err != nil {
		t.Errorf("a sibling: %v", err)
	}
}

// What a node lost is a gap in the site's own lane, once, and the lane goes on behind it.
func TestLostRecordsAreInTheBooks(t *testing.T) {
	p := newProducer(t, 1)
	f := fsmtest.Open(t, spec())
	lost := uint32(GapRecordsMax + 5)
	void := EncodeEmptyBatch("440106", wire.ClassAlert, p.process, 2, lost)
	for i, r := range fsmtest.Apply(t, f, p.append(wire.ClassAlert, 1, 3), p.command(KindAppend, void),
		p.command(KindAppend, void), p.append(wire.ClassAlert, 3, 4)) {
		if a, err := DecodeAnswer(r.Value); err != nil || r.Err != nil || (a.Verdict == Taken) != (i != 2) {
			t.Errorf("command %d: %+v, %v, %v", i, a, err, r.Err)
		}
	}
	if err := f.View(func(tx *bbolt.Tx) error {
		lanes, err := Streams(tx.Bucket([]byte("journal")), wire.ClassAlert)
		if len(lanes) != 1 || len(lanes[0].Ends) != 1 || lanes[0].Produced() != uint64(lost)+7 ||
			lanes[0].Shed != uint64(lost) || lanes[0].Pending() != 7 {
			t.Errorf("lanes %+v", lanes)
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
}
