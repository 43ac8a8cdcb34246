package integration

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"fengsui/capture/logs/tail"
	"fengsui/cascade/proof/bag"
	"fengsui/gmcrypto"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/feature/appaudit/appauditmod"
	"fengsui/node/feature/appaudit/trace"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/site/policy"
	"fengsui/node/soc/dispatch/dispatchmod"
)

const benefits = `system: benefits
logs: [{app: benefits}, {fengsui.db.name: benefits}]
servers: 10.9.0.5:443
hours: always
roles: {clerk: {}, application: {accounts: app, program: true}}
resources: {citizens: {table: citizens, sensitive: true}}
`

// leakLog has a clerk export at a desk whose address is another machine's before and after, while a colleague works.
func leakLog(citizen string) (log []byte) {
	began := time.Now().Add(-time.Hour).UTC()
	line := func(minute time.Duration, format string, args ...any) {
		log = fmt.Appendf(log, began.Add(minute*time.Minute).Format(time.RFC3339)+" srv "+format+"\n", args...)
	}
	const lease = "dhcpd[1]: DHCPACK on 10.1.2.3 to 00:11:22:33:44:%02d (PC-%02[1]d) via eth0"
	const request = `benefits: {"app":"benefits","role":"clerk","user":%q,"session":%q,"ip":%q,"method":"GET","path":%q,"status":200,"rows":%d}`
	line(0, lease, 6)
	line(1, request, "Li.Na", "earlier", "10.1.2.9", "/citizens/1", 1)
	line(2, lease, 7)
	line(3, request, "Li.Na", "5f3a9c1e77d04b21", "10.1.2.3", "/login", 0)
	line(4, request, "Li.Na", "5f3a9c1e77d04b21", "10.1.2.3", "/citizens/"+citizen, 1)
	line(5, "postgres[9]: [9] app@benefits LOG:  statement: SELECT * FROM citizens")
	line(5, request, "wu.hao", "other", "10.1.2.4", "/citizens/2", 1)
	line(5, request, "Li.Na", "5f3a9c1e77d04b21", "10.1.2.3", "/export", 48000)
	line(9, lease, 8)
	return log
}

// TestALeakIsTraced is D-6.4.3-G-e: from either alert, and from a number that has leaked, to one session, person and
// machine, and to nobody else.
func TestALeakIsTraced(t *testing.T) {
	if testing.Short() {
		t.Skip("starts two nodes and an event store")
	}
	t.Parallel()
	const citizen = "11010519491231002X"
	w, ctx := newWorld(t), t.Context()
	top := w.add("440000", "n1", "").start()
	below, in := w.plan("440100", "n1", top.cfg.Listen), tail.New()
	in.Paths = []string{filepath.Join(w.dir, "benefits.log")}
	below.cfg.Inputs = []config.Input{{Name: "benefits", Type: "file", Run: in}}
	if err := node.Init(ctx, below.cfg, node.InitOptions{
		Token:  top.invite(api.InviteRequest{Purpose: "site", Site: "440100", Approve: true}),
		Logger: w.log,
	}); err != nil {
		t.Fatal(err)
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	w.engine = []string{self, engineWord} // the top needs no store
	below.start()
	issue := func(text string) error {
		_, err := top.IssuePolicy(ctx, api.PolicyRequest{
			Kind: policy.KindBusiness,
			Name: "systems",
			Body: []byte(text),
		})
		return err
	}
	w.until("the description", func() error { return issue(benefits) })
	if err := issue("system: all"); err == nil || !strings.Contains(err.Error(), "match everything") {
		t.Errorf("a description of everything: %v", err)
	}
	below.applied(policy.KindBusiness, "systems", 1, "applied", "440100/n1")
	_, err = dispatchmod.ImportEntries("persons").Call(ctx, below.Client,
		api.BodyOf(dispatchmod.TableImport{Content: []byte("name,logins\n李小娜,benefits:Li.Na\n王娜,other:li.na\n")}))
	if err := errors.Join(err, os.WriteFile(in.Paths[0], leakLog(citizen), 0o600)); err != nil {
		t.Fatal(err)
	}
	says := func(text any, err error, want, never string) error {
		for part := range strings.SplitSeq(want, "|") {
			if err == nil && !strings.Contains(fmt.Sprint(text), part) {
				err = fmt.Errorf("%q is not in %v", part, text)
			}
		}
		for part := range strings.SplitSeq(never, "|") {
			if err == nil && part != "" && strings.Contains(fmt.Sprint(text), part) {
				err = fmt.Errorf("%q is in %v", part, text)
			}
		}
		return err
	}
	const private = "李小娜|" + citizen

	alerts := map[string]trace.Query{"clue": {System: "benefits", Clue: citizen}}
	w.until("the alerts at the top", func() error {
		page, err := top.Alerts(ctx, api.AlertFilter{Expr: "rule.ruleset:=business", Limit: 10})
		for _, a := range page.Alerts {
			alerts[a.Rule] = trace.Query{Alert: a.ID}
		}
		return says(page, err, "bulk-export|table-dump", "wu.hao|5f3a9c1e|"+private)
	})
	for name, q := range alerts {
		w.until("the trace of "+name, func() error {
			found, err := appauditmod.Trace.Call(ctx, below.Client, api.BodyOf(q))
			return says(found, err,
				"5f3a9c1e…|3 acts, 48001 rows|li.na, clerk, 李|PC-07, 00:11:22:33:44:07|view table citizens, inferred",
				"earlier|wu.hao|gap|"+private)
		})
	}
	found, err := appauditmod.Trace.Call(ctx, below.Client,
		api.BodyOf(trace.Query{System: "benefits", Clue: `nobody asked") or *`}))
	if err := says(found, err, "no stored event fits", "session"); err != nil {
		t.Error(err)
	}
	if _, err := appauditmod.Trace.Call(ctx, top.Client,
		api.BodyOf(alerts["bulk-export"])); api.CodeOf(err) != api.CodeRefused {
		t.Errorf("a trace from above: %v", err)
	}

	var root gmcrypto.Fingerprint
	if st, err := top.Status(ctx); err != nil || root.UnmarshalText([]byte(st.Roots[0].Fingerprint)) != nil {
		t.Fatalf("the root: %v", err)
	}
	for plain, words := range map[bool][2]string{
		false: {"PC-07|48000", "77d04b21|" + private},
		true:  {private, "wu.hao"},
	} {
		var archive bytes.Buffer
		err := appauditmod.TraceEvidence(ctx, below.Client, appauditmod.TraceEvidenceRequest{
			Query:    alerts["bulk-export"],
			Why:      "case 7",
			Unmasked: plain,
		}, &archive)
		r, wrong := bag.Verify(archive.Bytes(), &root)
		if err := errors.Join(err, wrong); err != nil {
			t.Fatal(err)
		}
		if err := says(fmt.Sprintf("%s", r.Files), nil, words[0], words[1]); err != nil {
			t.Error(err)
		}
		w.until("its digest in the audit", func() error {
			lines, err := recordsmod.Audit.Call(ctx, below.Client, api.AuditFilter{Limit: 1000})
			return says(lines, err, r.Digest.String(), "")
		})
	}

	w.until("who read what", func() error {
		own, err := appauditmod.BusinessGraph.Call(ctx, below.Client, appauditmod.BusinessGraphInput{
			BusinessSystemsInput: appauditmod.BusinessSystemsInput{Days: 2},
			Name:                 "benefits",
			Site:                 "",
		})
		above, wrong := appauditmod.BusinessGraph.Call(ctx, top.Client, appauditmod.BusinessGraphInput{
			BusinessSystemsInput: appauditmod.BusinessSystemsInput{Days: 2},
			Name:                 "benefits",
			Site:                 "440100",
		})
		return errors.Join(says(own.Uses, err, "li.na clerk /export|wu.hao clerk /citizens/*", private),
			says(above.Uses, wrong, "clerk|48003", "li.na|/export"))
	})
}
