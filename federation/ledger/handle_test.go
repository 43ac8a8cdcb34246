package ledger

import (
	"context"
	"errors"
	"reflect"
	"testing"
	"time"
)

// proposer answers with what it was given.
type proposer struct {
	last Command
	err  error
}

func (p *proposer) Propose(_ context.Context, cmds ...Command) ([]Result, error) {
	p.last = cmds[0]
	return []Result{{Value: cmds[0].Body}}, p.err
}

func TestACommandCarriesWhoAskedForIt(t *testing.T) {
	p := &proposer{}
	h := New(nil, p).Table("t")
	alice := Actor{Type: ActorUser, Number: 7, Roles: 1}
	root := Actor{Type: ActorOperator}
	ctx := WithActor(t.Context(), alice, []byte("sealed"))
	for name, c := range map[string]struct {
		ctx    context.Context
		given  Command
		want   Actor
		detail string
	}{
		"a part":             {t.Context(), Command{}, Actor{}, ""},
		"whoever ctx names":  {ctx, Command{}, alice, "sealed"},
		"the innermost":      {WithActor(ctx, root, nil), Command{}, root, ""},
		"whoever is written": {ctx, Command{Actor: root}, root, ""},
	} {
		c.given.Body = []byte(name)
		v, err := h.Propose(c.ctx, c.given)
		if err != nil || string(v) != name || p.last.Actor != c.want || string(p.last.Detail) != c.detail {
			t.Errorf("%s: proposed %+v, %q, %v", name, p.last, v, err)
		}
	}
	p.err = &ReadOnly{
		Why:   "the disk is full",
		Since: time.Date(2027, 1, 2, 3, 4, 5, 0, time.UTC),
		Err:   errors.ErrUnsupported,
	}
	_, err := h.Propose(ctx, Command{})
	if !errors.Is(err, errors.ErrUnsupported) ||
		err.Error() != "the ledger is read-only since 2027-01-02 11:04:05: the disk is full" {
		t.Errorf("read-only: %v", err)
	}
}

func TestProposeEncoded(t *testing.T) {
	p := &proposer{}
	h := New(nil, p).Table("t")
	alice := Actor{Type: ActorUser, Number: 7}
	v, err := h.ProposeJSON(WithActor(t.Context(), alice, nil), 9, map[string]string{"a": "<b>"})
	want := Command{Kind: 9, Actor: alice, Body: []byte(`{"a":"\u003cb\u003e"}`)}
	if err != nil || string(v) != string(want.Body) || !reflect.DeepEqual(p.last, want) {
		t.Errorf("proposed %+v: %q, %v", p.last, v, err)
	}

	broken := func(int) ([]byte, error) { return nil, errors.ErrUnsupported }
	_, err = ProposeEncoded(t.Context(), h, 10, broken, 1)
	if !errors.Is(err, ErrEncoding) || !errors.Is(err, errors.ErrUnsupported) || p.last.Kind != 9 {
		t.Errorf("a body that cannot be encoded: %v, last proposal of kind %d", err, p.last.Kind)
	}

	p.err = ErrInvalid
	if _, err = h.ProposeJSON(t.Context(), 9, 1); !errors.Is(err, ErrInvalid) || errors.Is(err, ErrEncoding) {
		t.Errorf("the proposer's error became %v", err)
	}
}
