package integration

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"fengsui/node/api"
	"fengsui/node/infra/sampledata"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/siem/sensor/sensormod"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/casesmod"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/triagemod"
)

// Packets and exports are for who says why, and the audit says who did; on the disk they lie sealed.
func TestPacketsAreForWhoSaysWhy(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	ctx := t.Context()
	n := w.add("440100", "n1", "")
	n.cfg.Evidence.Dir = filepath.Join(w.dir, "evidence")
	n.start()
	if _, err := n.IssuePolicy(ctx, api.PolicyRequest{
		Kind: "ruleset",
		Name: "base",
		Body: sampledata.Rules(),
	}); err != nil {
		t.Fatal(err)
	}
	n.applied("ruleset", "base", 1, "applied", "440100/n1")
	n.replay()
	page, err := n.Alerts(ctx, api.AlertFilter{Limit: 10, Newest: true})
	if err != nil || len(page.Alerts) == 0 {
		t.Fatalf("%d alerts, %v", len(page.Alerts), err)
	}
	var files []string
	w.until("evidence on the disk", func() error {
		files, err = filepath.Glob(filepath.Join(n.cfg.Evidence.Dir, "*.sealed"))
		if len(files) == 0 {
			return os.ErrNotExist
		}
		return err
	})
	name := strings.TrimSuffix(filepath.Base(files[0]), ".sealed")
	var out bytes.Buffer
	if err := sensormod.Evidence(ctx, n.Client, sensormod.EvidenceRequest{Name: name},
		&out); err == nil || !strings.Contains(err.Error(), "say why") || out.Len() > 0 {
		t.Errorf("without a reason: %d bytes, %v", out.Len(), err)
	}
	if err := sensormod.Evidence(ctx, n.Client, sensormod.EvidenceRequest{Name: name, Why: "incident 7"},
		&out); err != nil || !bytes.HasPrefix(out.Bytes(), []byte{0x0a, 0x0d, 0x0d, 0x0a}) {
		t.Errorf("with a reason: %d bytes, %v", out.Len(), err)
	}
	to := filepath.Join(w.dir, "all.fsx")
	if _, err := n.Export(ctx, api.ExportRequest{To: to}); err == nil {
		t.Error("an export without a reason was written")
	}
	if _, err := n.Export(ctx, api.ExportRequest{To: to, Reason: "the inspection"}); err != nil {
		t.Error(err)
	}
	lines, err := recordsmod.Audit.Call(ctx, n.Client, api.AuditFilter{Kind: 530, Limit: 10})
	if err != nil || len(lines) != 2 {
		t.Fatalf("lines %+v, %v", lines, err)
	}
	if l := lines[1]; l.Object != name || l.Action != "packets: incident 7" || !strings.HasPrefix(l.Actor, "operator") {
		t.Errorf("the look at packets: %+v", l)
	}
	if l := lines[0]; l.Object != "all sites" || !strings.HasSuffix(l.Action, ": the inspection") {
		t.Errorf("the export: %+v", l)
	}
}

func TestAnAlertWithoutRoomSaysWhy(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	n := w.add("440100", "n1", "")
	n.cfg.Evidence.Dir, n.cfg.Evidence.Files = filepath.Join(w.dir, "evidence"), 1
	n.start()
	sure(n.IssuePolicy(ctx, api.PolicyRequest{Kind: "ruleset", Name: "base", Body: sampledata.Rules()}))
	n.applied("ruleset", "base", 1, "applied", "440100/n1")
	n.replay()
	w.until("an alert without packets", func() error {
		for _, a := range sure(n.Alerts(ctx, api.AlertFilter{Limit: 1000})).Alerts {
			err := sensormod.Evidence(ctx, n.Client,
				sensormod.EvidenceRequest{Name: a.ID + ".pcapng", Why: "incident 7"}, io.Discard)
			if err != nil && strings.Contains(err.Error(), "open alert groups and incidents occupy the space") {
				return nil
			}
		}
		return os.ErrNotExist
	})
	if st := sure(n.Status(ctx)).Evidence; st.Files > 1 || st.Displaced > 0 || st.NotKept == 0 ||
		!strings.Contains(st.Error, "close alert groups") {
		t.Errorf("%+v", st)
	}
	if !slices.ContainsFunc(sure(n.Health(ctx)).Checks, func(c api.HealthCheck) bool {
		return c.Name == "evidence" && c.Status == "degraded"
	}) {
		t.Error("health does not tell")
	}
}

// The node is restarted with room for two files: the least severe group keeps its packets, because it is an incident's.
func TestAnIncidentKeepsItsPackets(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	n := w.add("440100", "n1", "")
	n.cfg.Evidence.Dir = filepath.Join(w.dir, "evidence")
	n.start()
	sure(n.IssuePolicy(ctx, api.PolicyRequest{Kind: "ruleset", Name: "base", Body: sampledata.Rules()}))
	n.applied("ruleset", "base", 1, "applied", "440100/n1")
	n.replay()
	packets := func(id string) error {
		return sensormod.Evidence(ctx, n.Client, sensormod.EvidenceRequest{Name: id + ".pcapng", Why: "incident 7"},
			io.Discard)
	}
	alerts := slices.DeleteFunc(sure(n.Alerts(ctx, api.AlertFilter{Limit: 1000})).Alerts, func(a api.Alert) bool {
		return a.Detector != "signature"
	})
	for _, a := range alerts { // counts of repeats too
		w.until("the packets of "+a.Msg, func() error { return packets(a.ID) })
	}
	groups := sure(triagemod.AlertGroups.Call(ctx, n.Client, triage.Query{Filter: triage.Filter{Limit: 1000}})).Groups
	least := slices.MaxFunc(groups, func(a, b triage.Group) int { return a.Level - b.Level })
	sure(casesmod.OpenCase.Call(ctx, n.Client,
		api.BodyOf(cases.OpenRequest{Kind: cases.KindIncident, Groups: []string{string(least.ID)}})))

	n.stop()
	n.cfg.Evidence.Files = 2
	n.start()
	w.until("the limit", func() error {
		if st := sure(n.Status(ctx)).Evidence; st.Files > 2 {
			return os.ErrExist
		}
		return nil
	})
	if e, err := triagemod.FetchEvidence.Call(ctx, n.Client, triagemod.EvidenceInput{
		ID:   string(least.ID),
		Body: triagemod.EvidenceRequest{Why: "incident 7"},
	}); err != nil || len(e.Capture) == 0 {
		t.Errorf("the incident's packets: %v", err)
	}
	explained := func(want string) bool {
		return slices.ContainsFunc(alerts, func(a api.Alert) bool {
			err := packets(a.ID)
			return err != nil && strings.Contains(err.Error(), want)
		})
	}
	if st := sure(n.Status(ctx)).Evidence; st.Files != 2 || st.Displaced == 0 || st.Oldest.IsZero() ||
		!explained("were deleted at") {
		t.Errorf("%+v", st)
	}
	if !slices.ContainsFunc(sure(n.Health(ctx)).Checks, func(c api.HealthCheck) bool {
		return c.Name == "evidence" && c.Status == "degraded"
	}) {
		t.Error("health does not tell")
	}
	n.stop()
	if n.start(); !explained("files of its level were deleted up to") {
		t.Error("after a restart the cause is not told")
	}
	if err := packets(strings.Repeat("0", 31) + "1"); err == nil ||
		!strings.Contains(err.Error(), "nothing under the name") {
		t.Errorf("of no alert: %v", err)
	}
}
