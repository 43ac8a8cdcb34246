package integration

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/sigma"
	"fengsui/capture/logs/tail"
	"fengsui/cascade/acts"
	"fengsui/gmcrypto"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/auth/audit"
	"fengsui/node/auth/user"
	"fengsui/node/config"
	"fengsui/node/infra/sampledata"
	"fengsui/node/siem/alertcodec/alertrecord"
	"fengsui/node/siem/forensics"
	"fengsui/node/siem/forensics/transcript"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/site/policy"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/triagemod"
	"fengsui/node/storage/ingest"
)

// officer is somebody on duty who has logged in at a node.
type officer struct {
	ctx  context.Context
	desk *triagemod.Adapter
}

// officer makes an account, logs in, changes the first password, and logs in with the new one.
func (n *simNode) officer(name string) officer {
	const password = "Lan tai 7 Feng"
	ctx, book, from := n.s.t.Context(), n.node.Users, netip.MustParseAddr("10.1.1.1")
	_, first, err := book.Add(ctx, user.Profile{Name: name}, []user.Role{user.RoleDuty}, time.Time{})
	if err != nil {
		n.s.t.Fatal(err)
	}
	login := func(password string) *user.Session {
		return sure(book.Session(sure(book.LoginWithoutCaptcha(ctx, name, password, from)).Token, true))
	}

	sure(book.SetPassword(ctx, login(first), first, password))
	session := login(password)
	return officer{
		api.WithCaller(n.node.WithUser(ctx, session), &api.Caller{Session: session}),
		n.node.triage().Service,
	}
}

func (o officer) does(verb triage.Verb, id triage.ID) []triage.Receipt {
	<-time.After(time.Second)
	return sure(o.desk.Decide(o.ctx, o.desk.Caller(o.ctx), triage.Decision{
		Verb:   verb,
		Groups: []triage.ID{id},
		Text:   "because",
	})).Done
}

// courses says of the groups that a node has, by rule, how they stand and who did what.
func (n *simNode) courses() (ids map[string]triage.ID, told string) {
	ctx, ids := n.s.t.Context(), map[string]triage.ID{}
	var lines []string
	for _, g := range sure(n.node.triage().Service.List(ctx, triage.Person{}, triage.Filter{Limit: 10})).Groups {
		line := fmt.Sprintf("%s %s %v:", g.Rule, g.State, g.Holder)
		for _, a := range sure(n.node.triage().Service.Open(ctx, string(g.ID))).Acts {
			line += fmt.Sprintf(" %s/%s", a.By.Name, a.Verb)
		}
		ids[g.Rule], lines = g.ID, append(lines, line)
	}
	slices.Sort(lines)
	return ids, strings.Join(lines, "\n")
}

func TestACountyWorksWhileCutOffAndAllAgreeAfterwards(t *testing.T) {
	bubble(t, func(s *sim) {
		province := s.add("440000", "n1", "")
		city := province.child("440100")
		county := city.child("440106")
		county.ready()
		county.detect(3)
		s.settled()

		s.net.SetCut(county.cfg.Listen, city.cfg.Listen, true)
		county.detect(1)
		s.pass(30 * time.Second)
		below, above := county.officer("chen"), province.officer("zhou")
		ids, _ := county.courses()
		below.does(triage.Take, ids["1"])
		above.does(triage.Take, ids["1"])
		above.does(triage.Take, ids["2"])
		below.does(triage.Take, ids["2"])
		mistake := below.does(triage.MarkFalsePositive, ids["3"])
		above.does(triage.Note, ids["3"])
		below.does(triage.Take, ids["4"])
		sure(below.desk.Undo(below.ctx, below.desk.Caller(below.ctx), mistake))
		if _, told := province.courses(); strings.Contains(told, "chen") {
			t.Fatalf("the line is not cut:\n%s", told)
		}
		if _, err := above.desk.FetchEvidence(above.ctx, string(ids["1"]), "to see"); api.CodeOf(err) != api.CodeUnavailable || !strings.Contains(err.Error(), "440106 is cut off") {
			t.Errorf("evidence from behind the cut: %v", err)
		}

		s.net.SetCut(county.cfg.Listen, city.cfg.Listen, false)
		const want = `1 taken chen@440106: chen/take zhou/take
2 taken zhou@440000: zhou/take chen/take
3 open <nil>: chen/false zhou/note chen/undo
4 taken chen@440106: chen/take`
		for _, n := range s.nodes {
			s.until("agreement at "+n.cfg.Site, func() error {
				if _, told := n.courses(); told != want {
					return fmt.Errorf("it has\n%s", told)
				}
				return nil
			})
		}
		s.until("every act in the province's audit", func() error {
			if lines := sure(province.node.records.Audit(t.Context(),
				api.AuditFilter{Kind: acts.KindAppend, Limit: 20})); len(lines) != 8 {
				return fmt.Errorf("%+v", lines)
			}
			return nil
		})
	})
}

// group waits for the largest group that has a word.
func (n *testNode) group(word string) (g triage.Group) {
	n.w.t.Helper()
	n.w.until("a group of "+word, func() error {
		groups := sure(triagemod.AlertGroups.Call(n.w.t.Context(), n.Client,
			triage.Query{Filter: triage.Filter{Text: word, Limit: 1000}})).Groups
		if len(groups) == 0 {
			return os.ErrNotExist
		}
		g = slices.MaxFunc(groups, func(a, b triage.Group) int { return int(a.Count) - int(b.Count) })
		return nil
	})
	return g
}

func TestEvidenceComesUpAndSuppressionsGoDown(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	province := w.add("440000", "n1", "").start()
	city := w.add("440100",
		"n1", province.invite(api.InviteRequest{Purpose: "site", Site: "440100", Approve: true})).start()
	county := w.add("440106", "n1", city.invite(api.InviteRequest{Purpose: "site", Site: "440106", Approve: true}))
	in := tail.New()
	in.Paths = []string{filepath.Join(w.dir, "auth.log")}
	county.cfg.Inputs, county.cfg.Evidence.Dir = []config.Input{{Name: "auth", Type: "file", Run: in}},
		filepath.Join(w.dir, "evidence")
	w.engine = []string{sure(os.Executable()), engineWord}
	county.start()
	logRules, _, _ := strings.Cut(sigmaRules, "---\ntitle: a name")
	for kind, body := range map[string][]byte{
		policy.KindRuleset: sampledata.Rules(),
		policy.KindSigma:   sigma.Bundle([]sigma.File{{Name: "ssh.yml", Text: []byte(logRules)}}),
	} {
		sure(province.IssuePolicy(ctx, api.PolicyRequest{Kind: kind, Name: "base", Body: body}))
		county.applied(kind, "base", 1, "applied", "440106/n1")
	}
	line := time.Now().Format(time.RFC3339) + " gw sshd[7]: Failed password for admin from 192.0.2.8 port 4711 ssh2\n"
	if err := os.WriteFile(in.Paths[0], []byte(strings.Repeat(line, 3)), 0o600); err != nil {
		t.Fatal(err)
	}
	county.replay()

	attack := province.group("9000001")
	var e forensics.Evidence
	w.until("the packets", func() (err error) {
		e, err = triagemod.FetchEvidence.Call(ctx, province.Client, triagemod.EvidenceInput{
			ID:   string(attack.ID),
			Body: triagemod.EvidenceRequest{Why: "incident 7"},
		})
		return err
	})
	if !bytes.HasPrefix(e.Capture, []byte("\n\r\r\n")) || e.Packets[0] == 0 ||
		!strings.Contains(e.Rule, "sid:9000001") || len(e.Hits) != 1 ||
		!strings.EqualFold(string(e.Hits[0].Data[e.Hits[0].From:e.Hits[0].To]), "${jndi:") {
		t.Errorf("%v packets, rule %q, hits %+v", e.Packets, e.Rule, e.Hits)
	}
	if x := e.Transcript.Exchanges[0]; x.Method == "" || x.Status == 0 ||
		e.SM3 != fmt.Sprintf("%x", gmcrypto.SM3(e.Capture)) ||
		!slices.ContainsFunc(append(x.Request.Line.Spans, x.Request.Headers.Spans...), func(s transcript.Span) bool {
			return s.Match && strings.EqualFold(s.Text, "${jndi:")
		}) {
		t.Errorf("two tiers above, the transcript has %+v, the digest is %s", x, e.SM3)
	}
	for n, want := range map[*testNode]string{
		province: "evidence from 440106: incident 7",
		county:   "evidence given out: incident 7",
	} {
		lines := sure(recordsmod.Audit.Call(ctx, n.Client, api.AuditFilter{Kind: audit.KindDisclosure, Limit: 10}))
		if !slices.ContainsFunc(lines, func(l api.AuditLine) bool {
			return l.Site == n.cfg.Site && l.Action == want && l.Name != ""
		}) {
			t.Errorf("the audit of %s: %+v", n.cfg.Site, lines)
		}
	}
	if _, err := triagemod.FetchEvidence.Call(ctx, province.Client, triagemod.EvidenceInput{
		ID:   string(attack.ID),
		Body: triagemod.EvidenceRequest{Why: " "},
	}); err == nil {
		t.Error("evidence was given without a reason")
	}
	w.until("the lines of a Sigma alert", func() error {
		e, err := triagemod.FetchEvidence.Call(ctx, province.Client, triagemod.EvidenceInput{
			ID:   string(province.group("many failed").ID),
			Body: triagemod.EvidenceRequest{Why: "incident 7"},
		})
		if err == nil &&
			(len(e.Events) != 3 || e.Events[0]["source.ip"] != "192.0.2.8" ||
				!strings.HasPrefix(e.Rule, "title: many failed")) {
			err = fmt.Errorf("%+v", e)
		}
		return err
	})

	matches := func() (n uint64) {
		for _, g := range sure(triagemod.AlertGroups.Call(ctx, county.Client,
			triage.Query{Filter: triage.Filter{Text: attack.Rule, Limit: 1000}})).Groups {
			if g.GroupKey == attack.GroupKey {
				n += g.Count
			}
		}
		return n
	}
	once := matches()
	marked := sure(triagemod.Decide(ctx, province.Client, triage.Decision{
		Verb:     triage.MarkFalsePositive,
		Groups:   []triage.ID{attack.ID},
		Text:     "our own exercise",
		Suppress: "pair",
	}))
	county.applied(policy.KindSuppress, "triage-440106", 1, "applied", "440106/n1")
	if county.replay(); matches() != once {
		t.Errorf("suppressed, %d matches became %d", once, matches())
	}
	sure(triagemod.UndoTriage.Call(ctx, province.Client, api.BodyOf(triagemod.UndoRequest{Acts: marked.Done})))
	county.applied(policy.KindSuppress, "triage-440106", 2, "applied", "440106/n1")
	if county.replay(); matches() != 2*once {
		t.Errorf("undone, %d matches became %d", once, matches())
	}
	if _, err := province.IssuePolicy(ctx, api.PolicyRequest{
		Kind: policy.KindBlocklist,
		Name: "triage-440106",
		Body: []byte("192.0.2.1"),
	}); api.CodeOf(err) != api.CodeRefused {
		t.Errorf("a document of triage, issued by hand: %v", err)
	}
	w.nothingInClear("our own exercise")
}

func TestTheStoreGathersAsTheLedgerDoes(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	n := sure(open(&w.add("440100", "n1", "").cfg, node.Options{
		Logger: w.log,
		Engine: []string{sure(os.Executable()), engineWord},
		Raft:   patientLeaders,
	}))
	n.Start()
	defer func() { _ = n.Stop() }()
	midnight := time.Now().Truncate(24 * time.Hour).Add(-24*time.Hour - triage.DayOffset)
	for i := range 12 {
		a := &alert.Alert{
			ID:       n.Intake.NewID(),
			Time:     midnight.Add(time.Duration(i-6)*time.Minute + time.Millisecond),
			Detector: alert.Sigma,
			Rule:     "r",
			Entity:   "user:13800138000",
			Count:    2,
			Msg:      fmt.Sprint("number ", i),
			Class:    "a class",
			Severity: 2,
			Metadata: map[string][]string{"title_zh": {"标题"}, "fengsui_asset": {"web"}},
		}
		if i%2 == 0 {
			a.Detector, a.SID, a.Rule, a.Entity, a.Src, a.Dst = alert.Signature, 7, "",
				"", netip.MustParseAddrPort("[2001:db8::1]:9"), netip.MustParseAddrPort("10.0.0.1:80")
		}
		class, r, err := alertrecord.Encode(a, n.Site, "n1", a.Time.Add(time.Duration(i%3)*time.Second))
		if err != nil || !n.Intake.Offer(ingest.Record{Class: class, Record: r}) {
			t.Fatal("an alert was not taken", err)
		}
	}
	from, to := midnight.Add(-time.Hour), midnight.Add(time.Hour)
	same := func(a, b triage.Group) bool {
		return a.Newest == b.Newest && bytes.Equal(sure(json.Marshal(a)), sure(json.Marshal(b)))
	}
	w.until("the same groups", func() error {
		fresh, stored := map[triage.ID]triage.Group{}, map[triage.ID]triage.Group{}
		for _, g := range sure(n.triage().Service.List(ctx, triage.Person{},
			triage.Filter{From: from, To: to, Limit: 10})).Groups {
			id := g.ID
			g.ID, g.Status, g.Received, g.ReplicationDelay = "", triage.Status{}, time.Time{}, 0
			fresh[id] = g
		}
		err := n.triage().NewFeed(nil).Stored(ctx, triage.Selection{Scope: "440000"}, from, to, 10, func(g *triage.Group) {
			stored[g.ComputeID()] = *g
		})
		if err == nil && (len(fresh) != 4 || !maps.EqualFunc(fresh, stored, same)) {
			err = fmt.Errorf("the ledger gives\n%+v\nthe store\n%+v", fresh, stored)
		}
		return err
	})
}
