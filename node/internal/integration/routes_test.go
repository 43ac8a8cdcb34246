package integration

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/siem/blocking/blockingmod"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/siem/search/searchmod"
	"fengsui/node/siem/sensor/sensormod"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/site/tree/treemod"
)

// fake answers every port and remembers the last request.
type fake struct {
	err  error
	last any
	rows []api.Alert
	slow time.Duration // a query takes so long
	io   time.Duration
}

func (f *fake) Status(context.Context) (api.Status, error) {
	return api.Status{Site: "440106", Node: "n1"}, f.err
}

func (f *fake) Health(context.Context) (api.Health, error) { return api.Health{Status: "ok"}, f.err }

func (f *fake) Topology(context.Context) (api.TopologySite, error) {
	return api.TopologySite{Site: "440106"}, f.err
}

func (f *fake) Enforcement(context.Context) (api.Enforcement, error) {
	return api.Enforcement{Mode: "off"}, f.err
}

func (f *fake) Balance(context.Context) (api.Balances, error) {
	return api.Balances{Site: "440106"}, f.err
}

func (f *fake) Backup(_ context.Context, r api.BackupRequest) (api.Backup, error) {
	f.last = r
	return api.Backup{ManifestPath: r.To + "/1.backup"}, f.err
}

func (f *fake) SetUpward(_ context.Context, u api.UplinkLimit) (api.UplinkLimit, error) {
	f.last = u
	return u, f.err
}

func (f *fake) Receipts(context.Context) ([]api.Receipt, error) {
	return []api.Receipt{{By: "440100"}}, f.err
}

func (f *fake) Audit(_ context.Context, r api.AuditFilter) ([]api.AuditLine, error) {
	f.last = r
	return []api.AuditLine{{Seq: 7}}, f.err
}

func (f *fake) VerifyAudit(context.Context) (api.AuditProof, error) {
	return api.AuditProof{Valid: true}, f.err
}

func (f *fake) Resume(_ context.Context, r recordsmod.ResumeRequest) (api.Balance, error) {
	f.last = r
	return api.Balance{Origin: "440106"}, f.err
}

func (f *fake) Open(_ context.Context, r sensormod.EvidenceRequest) (io.ReadCloser, error) {
	f.last = r
	return io.NopCloser(strings.NewReader("packets")), f.err
}

func (f *fake) Export(_ context.Context, r api.ExportRequest) (api.Export, error) {
	f.last = r
	return api.Export{File: r.To}, f.err
}

func (f *fake) Invite(_ context.Context, r api.InviteRequest) (api.Invite, error) {
	f.last = r
	return api.Invite{ID: "i1", Purpose: r.Purpose, Site: r.Site}, f.err
}

func (f *fake) Invites(context.Context) ([]api.Invite, error) { return []api.Invite{{ID: "i1"}}, f.err }

func (f *fake) Sites(context.Context) ([]api.Site, error) { return []api.Site{{Site: "440106"}}, f.err }

func (f *fake) Decide(_ context.Context, site, state, reason string) (api.Site, error) {
	f.last = []string{site, state, reason}
	return api.Site{Site: site, State: state, Reason: reason}, f.err
}

func (f *fake) RemoveNode(_ context.Context, node, reason string) (api.NodeRemoval, error) {
	f.last = []string{node, reason}
	return api.NodeRemoval{Node: node, Revoked: true}, f.err
}

func (f *fake) RenewRoot(context.Context) ([]api.Root, error) {
	return []api.Root{{Fingerprint: "new"}, {Fingerprint: "old"}}, f.err
}

func (f *fake) Issue(_ context.Context, r api.PolicyRequest) (api.Policy, error) {
	f.last = r
	return api.Policy{Kind: r.Kind, Name: r.Name, Version: 1}, f.err
}

func (f *fake) Policies(context.Context) ([]api.Policy, error) {
	return []api.Policy{{Name: "p"}}, f.err
}

func (f *fake) Policy(_ context.Context, issuer, kind, name string) (api.Policy, error) {
	return api.Policy{Issuer: issuer, Kind: kind, Name: name}, f.err
}

func (f *fake) PolicyStatus(_ context.Context, issuer, kind, name string) (api.PolicyStatus, error) {
	return api.PolicyStatus{Policy: api.Policy{Issuer: issuer, Kind: kind, Name: name}}, f.err
}

func (f *fake) Alerts(_ context.Context, a api.AlertFilter) (api.AlertPage, error) {
	f.last = a
	return api.AlertPage{Alerts: f.rows}, f.err
}

func (f *fake) AlertIDs(_ context.Context, a api.AlertFilter) (api.AlertIDPage, error) {
	f.last = a
	if a.After == "" {
		return api.AlertIDPage{IDs: []api.AlertID{{ID: "1"}, {ID: "2"}}, Next: "2"}, f.err
	}
	return api.AlertIDPage{IDs: []api.AlertID{{ID: "3"}}}, f.err
}

func (f *fake) Tail(ctx context.Context, r api.TailRequest, emit func([]api.Alert) error) error {
	f.last = r
	if f.err != nil {
		return f.err
	}
	if err := emit(nil); err != nil {
		return err
	}
	if err := emit(f.rows); err != nil {
		return err
	}
	<-ctx.Done()
	return nil
}

func (f *fake) Unmask(_ context.Context, r searchmod.UnmaskRequest) (searchmod.Unmasked, error) {
	f.last = r
	return searchmod.Unmasked{Events: []api.Event{{"message": "zhang"}}}, f.err
}

func (f *fake) ExportEvents(_ context.Context, r searchmod.ExportEventsRequest) (func(io.Writer) error, error) {
	f.last = r
	return func(w io.Writer) error {
		_, err := io.WriteString(w, "a,b\n")
		if r.All {
			err = errors.New("440106 is\noffline")
		}
		return err
	}, f.err
}

func (f *fake) Saved(context.Context) ([]searchmod.SavedSearch, error) {
	return []searchmod.SavedSearch{{Name: "x"}}, f.err
}

func (f *fake) Save(_ context.Context, s searchmod.SavedSearch) (searchmod.SavedSearch, error) {
	f.last = s
	return s, f.err
}

func (f *fake) Forget(_ context.Context, id string) error {
	f.last = id
	return f.err
}

func (f *fake) Query(ctx context.Context, r api.QueryRequest) (api.QueryResult, error) {
	f.last = r
	select {
	case <-time.After(f.slow):
	case <-ctx.Done():
		return api.QueryResult{}, ctx.Err()
	}
	return api.QueryResult{ID: "q"}, f.err
}

func (f *fake) Start(_ context.Context, r api.ReplayRequest) (api.Replay, error) {
	f.last = r
	return api.Replay{ID: "r1", State: "running"}, f.err
}

func (f *fake) Wait(_ context.Context, id string) (api.Replay, error) {
	return api.Replay{ID: id, State: "done"}, f.err
}

func (f *fake) Replay(_ context.Context, id string) (api.Replay, error) {
	return api.Replay{ID: id}, f.err
}

func (f *fake) Replays(context.Context) ([]api.Replay, error) { return []api.Replay{{ID: "r1"}}, f.err }

func (f *fake) Cancel(_ context.Context, id string) (api.Replay, error) {
	return api.Replay{ID: id, State: "cancelled"}, f.err
}

// serve runs a server over f and returns a client, and the socket's path.
func serve(t *testing.T, f *fake, owner int) (*api.Client, string) {
	t.Helper()
	dir, err := os.MkdirTemp("", "fs-api") // t.TempDir's names can pass the socket path limit
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	metrics := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("up 1\n")) })
	path := filepath.Join(dir, api.SocketName)
	s, err := api.Open(api.Config{
		Socket:    path,
		Owner:     owner,
		IOTimeout: f.io,
		Handler:   api.Handler(api.Core{Node: f, Metrics: metrics}, slog.New(slog.DiscardHandler), f.routes),
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- s.Run(ctx) }()
	c := api.NewClient(path)
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Errorf("run: %v", err)
		}
		if err := s.Close(); err != nil {
			t.Errorf("second close: %v", err)
		}
		_ = c.Close()
	})
	return c, path
}

func TestEveryRouteAnswersItsClientCall(t *testing.T) {
	f := &fake{}
	c, _ := serve(t, f, os.Getuid())
	ctx := t.Context()
	ok := func(name string, got, want any, err error) {
		t.Helper()
		if err != nil || got != want {
			t.Errorf("%s: got %v (%v), want %v", name, got, err, want)
		}
	}
	st, err := c.Status(ctx)
	ok("status", st.Site, "440106", err)
	h, err := c.Health(ctx)
	ok("health", h.Status, "ok", err)
	m, err := c.Metrics(ctx)
	ok("metrics", string(m), "up 1\n", err)
	top, err := c.Topology(ctx)
	ok("topology", top.Site, "440106", err)
	inv, err := c.Invite(ctx, api.InviteRequest{Purpose: "site", Site: "440106"})
	ok("invite", inv.ID, "i1", err)
	ok("invite ttl", f.last.(api.InviteRequest).TTL, 24*time.Hour, nil)
	invs, err := c.Invites(ctx)
	ok("invites", len(invs), 1, err)
	ss, err := c.Sites(ctx)
	ok("sites", len(ss), 1, err)
	s, err := c.ApproveSite(ctx, "440106")
	ok("approve", s.State, "approved", err)
	s, err = c.RejectSite(ctx, "440106", "unknown key")
	ok("reject", s.State+s.Reason, "rejectedunknown key", err)
	s, err = c.RevokeSite(ctx, "440106", "")
	ok("revoke", s.State, "revoked", err)
	gone, err := c.RemoveNode(ctx, "n2", "disk")
	ok("remove node", gone, api.NodeRemoval{Node: "n2", Revoked: true}, err)
	roots, err := c.RenewRoot(ctx)
	ok("renew root", len(roots), 2, err)
	p, err := c.IssuePolicy(ctx, api.PolicyRequest{Kind: "ruleset", Name: "base", Body: []byte("x")})
	ok("issue", p.Version, uint64(1), err)
	ps, err := c.Policies(ctx)
	ok("policies", len(ps), 1, err)
	p, err = c.Policy(ctx, "440000", "ruleset", "a/b c")
	ok("policy", p.Issuer+p.Kind+p.Name, "440000ruleseta/b c", err)
	pst, err := c.PolicyStatus(ctx, "", "ruleset", "base")
	ok("policy status", pst.Policy.Name, "base", err)
	f.rows = []api.Alert{{ID: "a"}}
	since := time.Date(2026, 11, 21, 1, 2, 3, 4, time.UTC)
	page, err := c.Alerts(ctx, api.AlertFilter{Origin: "440106", Expr: "rule.id:=1", Since: since, Limit: 7})
	ok("alerts", len(page.Alerts), 1, err)
	ok("filter", f.last, api.AlertFilter{Origin: "440106", Expr: "rule.id:=1", Since: since, Limit: 7}, nil)
	ids, err := c.AllAlertIDs(ctx, api.AlertFilter{})
	ok("ids", len(ids), 3, err)
	q, err := c.Query(ctx, api.QueryRequest{Expr: "event.severity:高危"})
	ok("query", q.ID, "q", err)
	ok("query defaults", f.last, api.QueryRequest{
		Expr:     "event.severity:高危",
		Deadline: api.DefaultQueryTimeout,
		Limit:    api.DefaultPageSize,
	}, nil)
	r, err := c.StartReplay(ctx, api.ReplayRequest{Path: "/x.pcap"})
	ok("replay", r.State, "running", err)
	r, err = c.StartReplay(ctx, api.ReplayRequest{Path: "/x.pcap", Wait: true})
	ok("replay wait", r.State, "done", err)
	rs, err := c.Replays(ctx)
	ok("replays", len(rs), 1, err)
	r, err = c.Replay(ctx, "r9", true)
	ok("replay of id", r.ID+r.State, "r9done", err)
	r, err = c.CancelReplay(ctx, "r9")
	ok("cancel", r.State, "cancelled", err)
	lane, err := recordsmod.Resume.Call(ctx, c,
		api.BodyOf(recordsmod.ResumeRequest{Stream: "440106/1/alert", Reason: "looked at"}))
	ok("resume", lane.Origin, "440106", err)
	var packets strings.Builder
	err = sensormod.Evidence(ctx, c, sensormod.EvidenceRequest{Name: "a.pcapng", Why: "incident 7"}, &packets)
	ok("packets", packets.String(), "packets", err)
	ok("packets of", f.last, sensormod.EvidenceRequest{Name: "a.pcapng", Why: "incident 7"}, nil)
	e, err := c.Enforcement(ctx)
	ok("enforcement", e.Mode, "off", err)
	b, err := c.Balance(ctx)
	ok("balance", b.Site, "440106", err)
}

func TestACallMayTakeLongerThanItsRequest(t *testing.T) {
	f := &fake{io: 50 * time.Millisecond, slow: 300 * time.Millisecond}
	c, _ := serve(t, f, os.Getuid())
	for range 2 { // also on a connection that was used before
		if q, err := c.Query(t.Context(), api.QueryRequest{Expr: "x"}); err != nil || q.ID != "q" {
			t.Errorf("%+v, %v", q, err)
		}
	}
}

func TestTailStandsBeforeItDelivers(t *testing.T) {
	f := &fake{rows: []api.Alert{{ID: "a"}, {ID: "b"}}}
	c, _ := serve(t, f, os.Getuid())
	ready, enough := false, errors.New("enough")
	var got []string
	err := c.TailAlerts(t.Context(), api.TailRequest{After: api.TailStart}, func() { ready = true },
		func(a api.Alert) error {
			if got = append(got, a.ID); len(got) == 2 {
				return enough
			}
			return nil
		})
	if !errors.Is(err, enough) || !ready || strings.Join(got, "") != "ab" {
		t.Fatalf("got %v, ready %v, error %v", got, ready, err)
	}
	if f.last != (api.TailRequest{After: api.TailStart}) {
		t.Fatalf("request: %+v", f.last)
	}
}

func TestBadRequestsAreRefusedWithACode(t *testing.T) {
	f := &fake{}
	c, _ := serve(t, f, os.Getuid())
	ctx := t.Context()
	bad := func(name string, want api.Code, err error) {
		t.Helper()
		if api.CodeOf(err) != want {
			t.Errorf("%s: got %v (code %q), want code %q", name, err, api.CodeOf(err), want)
		}
	}
	_, err := c.Invite(ctx, api.InviteRequest{Purpose: "tea"})
	bad("purpose", api.CodeBadRequest, err)
	_, err = c.Invite(ctx, api.InviteRequest{Purpose: "site"})
	bad("site missing", api.CodeBadRequest, err)
	_, err = c.Invite(ctx, api.InviteRequest{Purpose: "node", TTL: 365 * 24 * time.Hour})
	bad("ttl", api.CodeBadRequest, err)
	_, err = c.IssuePolicy(ctx, api.PolicyRequest{Kind: "ruleset"})
	bad("no name", api.CodeBadRequest, err)
	_, err = c.Alerts(ctx, api.AlertFilter{Limit: 1001})
	bad("limit", api.CodeBadRequest, err)
	_, err = c.Alerts(ctx, api.AlertFilter{Expr: strings.Repeat("a", wire.QueryExprBytesMax+1)})
	bad("long expression", api.CodeBadRequest, err)
	_, err = c.Query(ctx, api.QueryRequest{Deadline: time.Hour})
	bad("deadline", api.CodeBadRequest, err)
	_, err = c.StartReplay(ctx, api.ReplayRequest{Path: "x.pcap"})
	bad("relative path", api.CodeBadRequest, err)
	_, err = c.StartReplay(ctx, api.ReplayRequest{Path: "/x.pcap", Speed: -1})
	bad("speed", api.CodeBadRequest, err)
	_, err = api.Post[api.Status](ctx, c, api.RouteQuery, map[string]any{"exprr": "x"})
	bad("unknown key", api.CodeBadRequest, err)
	_, err = api.Get[api.Status](ctx, c, api.RouteAlerts, api.Values("colour", "red"))
	bad("unknown parameter", api.CodeBadRequest, err)
	_, err = api.Get[api.Status](ctx, c, "/api/v9/status", nil)
	bad("unknown route", api.CodeNoSuchRoute, err)
	_, err = api.Post[api.Status](ctx, c, api.RouteStatus, nil)
	bad("method", api.CodeBadMethod, err)
	_, err = c.IssuePolicy(ctx, api.PolicyRequest{Kind: "ruleset", Name: "x", Body: make([]byte, api.BodyBytesMax)})
	bad("too large", api.CodeTooLarge, err)
	f.err = api.Problemf(api.CodeNoQuorum, "wait", "no leader")
	_, err = c.Status(ctx)
	bad("port's problem", api.CodeNoQuorum, err)
	if err.Error() != "no leader (wait)" {
		t.Errorf("text: %q", err)
	}
	bad("tail", api.CodeNoQuorum, c.TailAlerts(ctx, api.TailRequest{}, nil, func(api.Alert) error { return nil }))
	f.err = errors.New("odd")
	_, err = c.Sites(ctx)
	bad("port's error", api.CodeInternal, err)
	f.err = context.DeadlineExceeded
	_, err = c.Sites(ctx)
	bad("deadline passed", api.CodeTimeout, err)
}

// TestTheDocumentDescribesEveryCall reads the OpenAPI document as a maker of clients would.
func TestTheDocumentDescribesEveryCall(t *testing.T) {
	c, _ := serve(t, &fake{}, os.Getuid())
	doc, err := api.Get[struct {
		OpenAPI string                               `json:"openapi"`
		Paths   map[string]map[string]map[string]any `json:"paths"`
	}](t.Context(), c, api.Prefix+"/openapi.json", nil)
	if err != nil || !strings.HasPrefix(doc.OpenAPI, "3.1") || len(doc.Paths) < 20 {
		t.Fatalf("version %q, %d paths, %v", doc.OpenAPI, len(doc.Paths), err)
	}
	ids := map[string]string{}
	for path, calls := range doc.Paths {
		for method, call := range calls {
			id, _ := call["operationId"].(string)
			if id == "" || call["summary"] == "" || ids[id] != "" || call["responses"] == nil {
				t.Errorf("%s %s: operation %q, summary %q; %s has the same", method, path, id, call["summary"], ids[id])
			}
			ids[id] = path
		}
	}
}

func TestFilesOfEventsSayWhetherTheyAreWhole(t *testing.T) {
	f := &fake{}
	c, _ := serve(t, f, os.Geteuid())
	var out strings.Builder
	if err := searchmod.ExportEvents(t.Context(), c, searchmod.ExportEventsRequest{
		QueryRequest: api.QueryRequest{Expr: "x", Store: "logs"},
		Format:       "csv",
	}, &out); err != nil || out.String() != "a,b\n" {
		t.Errorf("%q, %v", out.String(), err)
	}
	err := searchmod.ExportEvents(t.Context(), c, searchmod.ExportEventsRequest{
		QueryRequest: api.QueryRequest{Expr: "x", Store: "logs"},
		Format:       "csv",
		All:          true,
	}, &out)
	if err == nil || !strings.Contains(err.Error(), "440106 is offline") {
		t.Errorf("a file that ends early: %v", err)
	}
}

// routes are those of the modules, with f behind them.
func (f *fake) routes(r *api.Router) {
	treemod.SiteRoutes(r, f)
	treemod.TopologyRoutes(r, f.Topology)
	policymod.PolicyRoutes(r, nil, f, nil)
	recordsmod.AlertRoutes(r, f)
	recordsmod.LedgerRoutes(r, f.Balance, f, nil)
	blockingmod.EnforcementRoutes(r, f.Enforcement)
	sensormod.ReplayRoutes(r, nil, f)
	sensormod.EvidenceRoutes(r, f)
	searchmod.QueryRoutes(r, nil, f, f)
}
