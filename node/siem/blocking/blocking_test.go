package blocking

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/infra/background"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/siem/blocking/orders/orderstest"
	"fengsui/node/siem/enforce"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/rollout"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/docstore/docstoretest"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

const testSite = "440106"

// fakeNode is a Service whose firewall and devices are in memory.
type fakeNode struct {
	*Service
	on        bool
	table     []policy.Block
	testErr   error
	deviceErr error
	reapplied int
	tree      api.TopologySite
	issued    []rollout.BlockList

	deviceEntries []blockstate.Place
}

type fakeFirewall struct{ *fakeNode }

func (f fakeFirewall) Apply(_ context.Context, blocks []policy.Block) error {
	if !f.on {
		return enforce.ErrOff
	}
	f.table = blocks
	return nil
}

func (f fakeFirewall) TurnOff() error {
	if f.on {
		f.table = nil
	}
	f.on = false
	return nil
}

func (f fakeFirewall) ListInherited() []netip.Prefix  { return nil }
func (f fakeFirewall) Capacity() int                  { return 1000 }
func (f fakeFirewall) TurnOn()                        { f.on = true }
func (f fakeFirewall) Status() enforce.Status         { return enforce.Status{} }
func (f fakeFirewall) SelfTest(context.Context) error { return f.testErr }

func (*fakeNode) ListBlockers() ([]string, error)                         { return []string{"border"}, nil }
func (n *fakeNode) TestBlocker(context.Context, string, netip.Addr) error { return n.testErr }
func (n *fakeNode) CheckList(DeviceList) ([]netip.Prefix, error)          { return nil, n.deviceErr }

func (*fakeNode) ListHeld(string) ([]policy.Block, int, error) { return nil, 1000, nil }

func (*fakeNode) ListPlaces(blockstate.Action, []blockstate.Order) ([]blockstate.Place, error) {
	return nil, nil
}

func (n *fakeNode) ListEntries(blockstate.Action) ([]blockstate.Place, error) {
	return n.deviceEntries, nil
}

func newNode(t *testing.T, docs *docstore.Store, fileMode string) *fakeNode {
	n := &fakeNode{on: fileMode == config.EnforceNftables}
	n.tree = api.TopologySite{Site: testSite, Link: "self"}
	var err error
	n.Service, err = New(Config{
		Observations: lwwstoretest.New(t, testSite),
		Site:         testSite,
		Docs:         docs,
		FileMode:     fileMode,
		Firewall:     fakeFirewall{n},
		Sources:      Sources{Devices: func() Devices { return n }},
		Reapply:      func() { n.reapplied++ },
		Jobs:         &background.Runner{},
		Orders:       orderstest.New(t, testSite, nil, nil),
		Now:          time.Now,
		Node:         "n1",
		Tree:         &topology.Lineage{},
		Sites:        func() (api.TopologySite, error) { return n.tree, nil },
		BlockLists:   func() ([]rollout.BlockList, error) { return n.issued, nil },

		ReadProtection: func(identity.Site, Method) (Protection, error) { return Protection{}, nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func (n *fakeNode) mustChoose(t *testing.T, method Method, device string) {
	t.Helper()
	setting, err := n.Choose(t.Context(), Choice{Method: method, Device: device})
	if err != nil || setting.Method != method || setting.Device != device {
		t.Fatalf("choose %s: got %+v, %v", method, setting, err)
	}
}

func makeList(name, body string) policy.Document {
	return policy.Document{Key: policy.Key{Kind: policy.KindBlocklist, Name: name}, Body: []byte(body)}
}

// applyList builds and installs one block list, as the policy reconciler does.
func (n *fakeNode) applyList(t *testing.T, body string) error {
	install, refused := n.Build([]policy.Document{makeList("list", body)})
	for _, reason := range refused {
		return errors.New(reason)
	}
	_, err := install(t.Context())
	return err
}

func TestEarlierBlocksFollowTheChoiceOnEveryNode(t *testing.T) {
	docs := docstoretest.New(t)
	first, second := newNode(t, docs, ""), newNode(t, docs, "")
	if err := first.applyList(t, "203.0.113.9"); !errors.Is(err, enforce.ErrOff) || first.Method() != Unset {
		t.Fatalf("before the choice: got %v with the method %s", err, first.Method())
	}
	before := first.reapplied
	first.mustChoose(t, Machine, "")
	if first.reapplied == before {
		t.Error("the lists were not applied again")
	}
	for _, n := range []*fakeNode{first, second} {
		if err := n.applyList(t, "203.0.113.9"); err != nil || len(n.table) != 1 {
			t.Fatalf("machine: got %v, and the table %v", err, n.table)
		}
	}

	first.mustChoose(t, Device, "border")
	if _, known := first.DeviceList(); known || first.table != nil {
		t.Fatalf("device: the list counts before it was applied, or the table %v is left", first.table)
	}
	if err := first.applyList(t, "203.0.113.9"); err != nil {
		t.Fatal(err)
	}
	if list, known := first.DeviceList(); !known || list.Device != "border" || len(list.Blocks) != 1 {
		t.Fatalf("device: got %+v", list)
	}
	first.deviceErr = errors.New("no answer")
	if err := first.applyList(t, "203.0.113.9"); err == nil || first.Status().State != enforce.StateFailed {
		t.Errorf("a failing device gave %v, and the status %+v", err, first.Status())
	}

	// The second node was down during the change, and its table has outlived it.
	restarted := newNode(t, docs, "")
	restarted.table = second.table
	if err := restarted.applyList(t, ""); err != nil || restarted.table != nil {
		t.Errorf("after a restart: got %v, and the table %v", err, restarted.table)
	}
}

func TestAFailedTestChangesNothingAndNamesTheRemedy(t *testing.T) {
	n := newNode(t, docstoretest.New(t), "")
	for _, test := range []struct {
		choice Choice
		cause  error
		remedy string
	}{
		{Choice{Method: Machine}, enforce.ErrCapability, "setcap"},
		{Choice{Method: Machine}, enforce.ErrUnsupported, "modprobe"},
		{Choice{Method: Device, Device: "border"}, errors.New("wrong password"), "settings"},
	} {
		n.testErr = test.cause
		_, err := n.Choose(t.Context(), test.choice)
		var problem *api.Problem
		if !errors.As(err, &problem) || !strings.Contains(problem.Message, test.cause.Error()) ||
			!strings.Contains(problem.Hint, test.remedy) {
			t.Errorf("%v: got %#v", test.cause, err)
		}
	}
	for _, bad := range []Choice{{}, {Method: Unset}, {Method: Device}, {Method: None, Device: "border"}} {
		if _, err := n.Choose(t.Context(), bad); api.CodeOf(err) != api.CodeBadRequest {
			t.Errorf("%+v: got %v", bad, err)
		}
	}
	if setting, err := n.Setting(); err != nil || setting.Method != Unset {
		t.Errorf("got %+v, %v", setting, err)
	}
}

func TestTheConfigurationFileDecidesForItsNode(t *testing.T) {
	docs := docstoretest.New(t)
	on, off := newNode(t, docs, config.EnforceNftables), newNode(t, docs, config.EnforceOff)
	for n, method := range map[*fakeNode]Method{on: None, off: Machine} {
		if _, err := n.Choose(t.Context(), Choice{Method: method}); api.CodeOf(err) != api.CodeConflict {
			t.Errorf("%s against the file: got %v", method, err)
		}
	}
	for _, method := range []Method{Machine, None} {
		newNode(t, docs, "").mustChoose(t, method, "")
		if err := on.applyList(t, "203.0.113.9"); err != nil {
			t.Errorf("%s, and nftables in the file: got %v", method, err)
		}
		if err := off.applyList(t, "203.0.113.9"); !errors.Is(err, enforce.ErrOff) {
			t.Errorf("%s, and off in the file: got %v", method, err)
		}
	}
	off.mustChoose(t, Device, "border")
}

func TestALongListFromBeforeTheChoiceIsCutToTheLimit(t *testing.T) {
	n := newNode(t, docstoretest.New(t), "")
	var list strings.Builder
	for i := range 1200 {
		fmt.Fprintf(&list, "198.18.%d.%d\n", i/200, i%200+1)
	}
	if err := n.applyList(t, list.String()); !errors.Is(err, enforce.ErrOff) {
		t.Fatalf("before the choice: got %v, want ErrOff", err)
	}
	n.mustChoose(t, Machine, "")
	if err := n.applyList(t, list.String()); err != nil || len(n.table) != 800 {
		t.Errorf("got %d entries and %v, want 800, which leaves the reserve for orders", len(n.table), err)
	}
}

func (*fakeNode) RequestAgain(context.Context, blockstate.Person, *orders.Order, *OrderRequest) (*orders.Order, error) {
	return nil, errors.ErrUnsupported
}
