package idempotency

import (
	"context"
	"errors"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/federation/cluster"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
)

const (
	kindCount uint16 = 1
	kindLine  uint16 = 2
)

// counter answers how many commands it has carried out.
type counter struct{}

func (counter) Apply(tx *ledger.Tx, c *ledger.Command) ([]byte, error) {
	if string(c.Body) == "stale" {
		return nil, errors.New("changed meanwhile")
	}
	n, err := tx.Bucket().NextSequence()
	return strconv.AppendUint(nil, n, 10), errors.Join(err, tx.Bucket().Put([]byte("used"), []byte{1}))
}

func specs() []fsm.Spec {
	trail := func(c *ledger.Command, _ ledger.Result) *ledger.Command {
		if c.Kind != kindCount {
			return nil
		}
		return &ledger.Command{Kind: kindLine}
	}
	return Guard([]fsm.Spec{
		{Name: "count", Kinds: []uint16{kindCount}, Table: counter{}},
		{Name: "lines", Kinds: []uint16{kindLine}, Table: counter{}, Trail: trail},
	})
}

// shaky is a site where each proposal meets the next of its fates: the leader falls (b)efore or (a)fter the commit,
// there is (n)o leader, the quorum is (g)one for good, or all is well.
type shaky struct {
	t     *testing.T
	state *fsm.FSM
	fates string
}

func (s *shaky) Propose(_ context.Context, cmds ...ledger.Command) ([]ledger.Result, error) {
	fate := (s.fates + ".")[0]
	if fate == 'g' {
		return nil, &ledger.ReadOnly{}
	}
	s.fates = s.fates[min(1, len(s.fates)):]
	cmds[0].Version, cmds[0].At = 1, time.Now()
	switch fate {
	case 'n':
		return nil, cluster.ErrNoLeader
	case 'a':
		fsmtest.Apply(s.t, s.state, cmds...)
		fallthrough
	case 'b':
		return nil, cluster.ErrUnknownOutcome
	}
	return fsmtest.Apply(s.t, s.state, cmds...), nil
}

func (s *shaky) ask(ctx context.Context, kind uint16, body string) (string, error) {
	v, err := ledger.New(s.state, Proposer{Next: s, PreparatoryKinds: []uint16{kindLine}}).Table("count").Propose(ctx,
		ledger.Command{Kind: kind, Body: []byte(body)})
	return string(v), err
}

func TestOneEffectWheneverTheLeaderFalls(t *testing.T) {
	for _, fates := range []string{"", "b", "a", "ann", "bna", "aaa", "a.b", "a.an"} {
		synctest.Test(t, func(t *testing.T) {
			s := &shaky{t, fsmtest.Open(t, specs()...), fates}
			ctx := WithRequestKey(t.Context(), "click")
			for _, want := range []string{"1", "2"} { // a call may have several commands
				if got, err := s.ask(ctx, kindCount, ""); got != want || err != nil {
					t.Errorf("%q: answer %q, %v, want %s", fates, got, err, want)
				}
			}
			if next, _ := s.ask(t.Context(), kindLine, ""); next != "3" {
				t.Errorf("%q: after two commands comes line %s of the audit", fates, next)
			}
		})
	}
}

func TestAnotherAttemptAtTheSameCall(t *testing.T) {
	for _, c := range []struct {
		first, second string
		want          error
	}{{"bg", "", nil}, {"ag", "", ErrDone}, {"ag", ".b", ErrDone}} {
		synctest.Test(t, func(t *testing.T) {
			s := &shaky{t, fsmtest.Open(t, specs()...), "." + c.first}
			attempt := func(password string) error {
				ctx := WithRequestKey(t.Context(), "click")
				if _, err := s.ask(ctx, kindLine, ""); err != nil {
					t.Errorf("%+v: preparing: %v", c, err)
				}
				_, err := s.ask(ctx, kindCount, password)
				return err
			}
			if err := attempt("drawn first"); !errors.Is(err, ErrOutcomeUnknown) {
				t.Errorf("%+v: %v", c, err)
			}
			s.fates = c.second
			if err := attempt("drawn later"); !errors.Is(err, c.want) {
				t.Errorf("%+v: again: %v", c, err)
			}
			if next, _ := s.ask(WithRequestKey(t.Context(), "another click"), kindCount, ""); next != "2" {
				t.Errorf("%+v: the next call is number %s", c, next)
			}
		})
	}
}

func TestARefusalOnTheWayDoesNotCount(t *testing.T) {
	s, ctx := &shaky{t, fsmtest.Open(t, specs()...), ""}, WithRequestKey(t.Context(), "click")
	_, refused := s.ask(ctx, kindCount, "stale")
	_, taken := s.ask(ctx, kindCount, "")
	if _, again := s.ask(WithRequestKey(t.Context(), "click"), kindCount,
		""); refused == nil || taken != nil || !errors.Is(again, ErrDone) {
		t.Errorf("%v, then %v; at another attempt %v", refused, taken, again)
	}
}

func TestTableForgetsAfterADay(t *testing.T) {
	count := func(id byte, hour int) ledger.Command {
		return ledger.Command{
			Kind:    kindCount,
			Version: 1,
			Flags:   flagOnce,
			ID:      [16]byte{id},
			At:      time.Date(2026, 1, 1, hour, 0, 0, 0, time.UTC),
		}
	}
	for i, r := range fsmtest.RoundTripWith(t, specs(), count(1, 0), count(2, 23), count(1, 23), count(3, 25),
		count(1, 25), count(2, 25)) {
		if isDuplicate(r) != (i == 2 || i == 5) {
			t.Errorf("command %d: %+v", i, r)
		}
	}
}
