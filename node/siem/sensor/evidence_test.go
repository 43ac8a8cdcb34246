package sensor

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/capture/evidence"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/pipeline"
	"fengsui/cascade/journal"
	"fengsui/node/api"
	"fengsui/node/siem/detection/alerting"
)

// accuser raises on each packet the alert that it was given.
type accuser struct {
	every
	next alert.Alert
}

func (ac *accuser) Packet(p *packet.Packet, f *flow.Flow, _ flow.Direction) {
	a := ac.next
	a.Time, a.Detector, a.FlowID, a.Src, a.Dst = p.Time, alert.Signature, f.ID, netip.AddrPortFrom(p.Src, p.SrcPort),
		netip.AddrPortFrom(p.Dst, p.DstPort)
	ac.emit(&a)
}

// folding is a worker with a real fold, whose records are collected.
type folding struct {
	*worker
	store   *evidence.Store
	judge   accuser
	records []*alert.Alert
	sent    int
	end     func()
}

func newFolding(t *testing.T, cfg evidence.StoreConfig) *folding {
	cfg.Dir = t.TempDir()
	store, err := evidence.NewStore(cfg)
	if err != nil {
		t.Fatal(err)
	}
	f, ids := &folding{store: store}, journal.NewIDs(journal.Process{1})
	s := &Sensor{workers: map[*worker]bool{}, cfg: Config{Evidence: store}}
	s.cfg.Inspector = func(emit func(*alert.Alert)) pipeline.Inspector { f.judge.emit = emit; return &f.judge }
	s.recording.Store(true)
	s.cfg.GroupOf = func(a *api.Alert) string { return fmt.Sprint(a.SID, a.SrcIP, a.DestIP) }
	s.cfg.Alerts = start(t, time.Minute, nil, nil).sensor.cfg.Alerts
	s.cfg.Alerts.Admit = func(a *alert.Alert) bool {
		f.records = append(f.records, a)
		return false
	}
	out := s.cfg.Alerts.NewSink(t.Context(), alerting.Source{})
	f.worker = s.newWorker("eth0", out)
	f.annotator.newID = ids.Next
	f.end = func() {
		f.pipe.Flush()
		s.retire(f.worker)
		out.Close()
		if err := store.Close(); err != nil {
			t.Error(err)
		}
	}
	return f
}

// attack sends 350 alerts a second, each in a flow of its own.
func (f *folding) attack(src string, a alert.Alert) {
	f.sent++
	f.judge.next = a
	sendUDP(f.worker, f.sent*1e6/350, fmt.Sprintf("%s:%d", src, 1024+f.sent), "10.9.0.1:445", "attack")
}

func (f *folding) hasPackets(a *alert.Alert) bool {
	if len(a.Metadata[api.LabelEvidence]) != 1 {
		return false
	}
	r, err := f.store.Open(a.Metadata[api.LabelEvidence][0])
	return err == nil && r.Close() == nil
}

func TestFoldedRepeatsTakeNoFiles(t *testing.T) {
	f, random := newFolding(t, evidence.StoreConfig{}), rand.New(rand.NewPCG(29, 2))
	for range 350 * 70 {
		a := alert.Alert{SID: random.Uint32N(4), Severity: 3}
		if a.SID == 0 { // it waits for a response
			a.Class, a.AppProto = "Web Application Attack", "http"
		}
		f.attack(fmt.Sprint("10.0.0.", random.IntN(5)), a)
	}
	f.attack("10.0.0.1", alert.Alert{SID: 1, Grade: alert.Critical}) // a repeat, but more severe
	f.end()
	for _, a := range f.records {
		if !f.hasPackets(a) {
			t.Errorf("%+v names no file that exists", a)
		}
	}
	const windows = 2 * 4 * 5
	if st := f.store.Stats(); len(f.records) != 2*windows || st.Written != windows+1 || st.Refused+st.Lost > 0 {
		t.Errorf("%d records, %+v", len(f.records), st)
	}
}

func TestACriticalAlertOutlastsAFlood(t *testing.T) {
	f, random := newFolding(t, evidence.StoreConfig{BytesMax: 1 << 20}), rand.New(rand.NewPCG(29, 3))
	for i := range 350 * 6 {
		if i == 300 { // all open cuts are taken
			f.attack("203.0.113.7", alert.Alert{
				SID:      2024217,
				Metadata: map[string][]string{"signature_severity": {"Critical"}},
			})
		}
		f.attack(fmt.Sprintf("10.1.%d.%d", i>>8, i&255), alert.Alert{
			SID:      random.Uint32N(30),
			Severity: 1 + random.IntN(3),
		})
		f.store.Flush()
	}
	f.end()
	if a, st := f.records[300],
		f.store.Stats(); a.SID != 2024217 || !f.hasPackets(a) || st.Bytes > 1<<20 || st.NoRoom == 0 ||
		st.Displaced > 0 || st.Refused+st.Lost > 0 {
		t.Errorf("%+v, %+v", a, st)
	}
}
