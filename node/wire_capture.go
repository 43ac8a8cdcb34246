package node

import (
	"cmp"
	"crypto/md5"  //nolint:gosec // indicators come as MD5; nothing is secured by it
	"crypto/sha1" //nolint:gosec // the same
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/specimen/dissect"
	"fengsui/capture/evidence"
	"fengsui/capture/file"
	"fengsui/capture/flow"
	"fengsui/capture/pipeline"
	"fengsui/capture/source"
	"fengsui/capture/zone"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/sealfile"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/monitor"
	"fengsui/node/sensor"
	"fengsui/node/sensor/governor"
	"fengsui/node/soc/specimens"
)

// gcPercent is how much garbage may gather before it is collected, in per cent of what lives: this keeps the large capture with
// 23 000 rules below 450 MB; more would be a little faster.
const gcPercent = 60

// openSensor joins sources and replays with detection and the way into the ledger.
func openSensor(n *Node) (*sensor.Sensor, error) {
	log := n.log.With("part", "capture")
	files, beside, err := openFiles(n)
	if err != nil {
		return nil, err
	}
	g := n.cfg.Governor
	if g.Memory == 0 && os.Getenv("GOGC") == "" {
		debug.SetGCPercent(gcPercent)
	}
	n.governor = governor.New(governor.Config{
		Limits: governor.Limits{CPU: g.CPU, Memory: g.Memory, Link: g.Link, Upward: g.Upward}, Logger: n.log.With("part", "governor"),
		Alarm: n.overloaded,
	})
	cfg := sensor.Config{
		Site: n.site, Node: n.cfg.Node, Intake: n.intake, FoldWindow: n.cfg.FoldWindow, Logger: log,
		Pipeline:  pipeline.Config{IgnoreChecksums: !n.cfg.ChecksumValidation, Repairs: repairs(n.cfg.Mirror), Files: files, Frames: func(app flow.App) []string { return n.detect.rules.engine.Frames(app) }},
		Inspector: func(emit func(*alert.Alert)) pipeline.Inspector { return n.detect.worker(emit) },
		Judge: func(emit func(*alert.Alert)) sensor.Judge {
			j := n.detect.rules.engine.NewJudge(n.detect.suppressions.Gate(emit))
			j.Cover = n.private.cover
			return j
		},
		Hints:    n.replayHints,
		OpenFile: openFile, OpenInterface: openInterface(n.cfg.Limits.Workers),
		Events: n.events, Zones: n.known.zones, Assets: n.known.assets, Home: n.known.inside, Enrich: n.known.tag, Governor: n.governor, Beside: beside,
	}
	e := n.cfg.Evidence
	n.evidence, err = evidence.NewStore(evidence.StoreConfig{
		Vault: sealfile.Vault{Sealer: n.cred.Sealer}, Dir: cmp.Or(e.Dir, filepath.Join(n.cfg.Data, evidenceDir)), FilesMax: e.Files, BytesMax: e.Bytes,
		Limits: evidence.Limits{RingBytes: int(e.RingBytes), Before: e.Before, After: e.After, Bytes: int(e.CutBytes)},
	})
	if err != nil {
		return nil, err
	}
	cfg.Evidence, cfg.EvidenceOff = n.evidence, !n.settings.Evidence()
	return sensor.New(cfg)
}

func repairs(m config.Mirror) pipeline.Repairs {
	r := pipeline.Repairs{Offload: m.ChecksumAuto, ZeroLength: m.ZeroLength}
	r.SynAckFirst, r.OneSided, r.Midstream = m.SynAckFirst, m.AsyncOneside, m.Midstream
	switch {
	case m.VLANAuto:
		r.VLAN = flow.VLANAuto
	case !m.VLANTracking:
		r.VLAN = flow.VLANIgnore
	}
	return r
}

func sensorSource(c config.Capture) sensor.Source {
	return sensor.Source{
		Name: c.Name, Path: c.Pcap, Speed: c.Speed, Repeat: c.Repeat, Interface: c.Interface, Filter: c.Filter,
		Workers: c.Workers, SnapLen: c.SnapLen, RingBytes: c.RingBytes, Promiscuous: c.Promiscuous,
	}
}

// readZones lists the zones of the configuration and of its file.
func readZones(c *config.Config) ([]zone.Zone, error) {
	zones := c.Zones
	if c.ZonesFile != "" {
		text, err := os.ReadFile(c.ZonesFile)
		if err != nil {
			return nil, fmt.Errorf("read zones_file: %w", err)
		}
		more, err := zone.Parse(c.ZonesFile, string(text))
		if err != nil {
			return nil, err
		}
		zones = append(zones[:len(zones):len(zones)], more...)
	}
	return zones, nil
}

// openZones makes the table of zones. Clouds add theirs later.
func openZones(c *config.Config) (*zone.Table, error) {
	zones, err := readZones(c)
	if err != nil {
		return nil, err
	}
	t, err := zone.New(zones)
	if err != nil {
		return nil, fmt.Errorf("zones: %w", err)
	}
	return t, nil
}

// openFiles says what is done with files, and what must run beside the workers for it.
func openFiles(n *Node) (*file.Config, []sensor.Task, error) {
	c := &n.cfg.Files
	out := &file.Config{Keep: int(c.KeepBytes)}
	for _, name := range c.Digests {
		d := file.Digest{Name: name}
		switch name {
		case "md5":
			d.New = md5.New
		case "sha1":
			d.New = sha1.New
		case "sha256":
			d.New = sha256.New
		case "sm3":
			d.New = gmcrypto.NewSM3
		}
		out.Digests = append(out.Digests, d)
	}
	if c.Store == "" {
		return out, nil, nil
	}
	keep := file.StoreConfig{Vault: sealfile.Vault{Sealer: n.cred.Sealer}, Dir: c.Store, BytesMax: c.StoreBytes, FilesMax: c.StoreFiles}
	if c.Judge {
		out.Wanted, keep.Kept, keep.FileBytesMax = dissect.Worth, n.offerKept, specimens.BytesMax
	}
	store, err := file.OpenStore(keep)
	if err != nil {
		return nil, nil, fmt.Errorf("files.store: %w", err)
	}
	out.Store, n.kept = store, store
	return out, []sensor.Task{store.Run}, nil
}

func (n *Node) openSpecimens() (err error) {
	n.specimens, err = specimens.New(specimens.Config{Shelves: n.shelves, Raise: n.raise, Traffic: n.cfg.Files.Judge, Logger: n.log.With("part", "files")})
	n.addNumber(monitor.Counter, "fengsui_files_judged_total", "Files that were taken apart and judged.", n.specimens.Judged.Load)
	n.addNumber(monitor.Counter, "fengsui_files_missed_total", "Files that were to be judged and were not.", n.specimens.Missed.Load)
	return err
}

// offerKept has a file of the traffic judged. It waits on disk.
func (n *Node) offerKept(s file.Sighting) {
	from := specimens.FromTraffic
	if s.Protocol == "smtp" || s.Protocol == "imap" || s.Protocol == "pop3" {
		from = specimens.FromMail
	}
	n.specimens.Offer(specimens.Sample{Name: s.Name, From: from, Where: s.Protocol, Src: s.Src, Dst: s.Dst, Open: func() (io.ReadCloser, error) { return n.kept.Open(s.Digest) }})
}

// openInterface opens the rings of an interface: as many as the source says, else as limits.workers says, else one a core.
func openInterface(workers int) func(c sensor.Source, notice func(error)) ([]source.Source, error) {
	return func(c sensor.Source, notice func(error)) ([]source.Source, error) {
		if err := source.CheckInterface(c.Interface); err != nil {
			return nil, err
		}
		rings := c.Workers
		if rings == 0 {
			rings = workers
		}
		if rings == 0 {
			rings = runtime.NumCPU()
		}
		return source.Live(c.Interface, rings, source.LiveOptions{
			SnapLen: c.SnapLen, RingBytes: int(c.RingBytes), NoPromisc: !c.Promiscuous, Filter: c.Filter, Notice: notice,
		}), nil
	}
}

func openFile(c sensor.Source, rebase bool) (source.Source, error) {
	if err := source.CheckPcapFile(c.Path); err != nil {
		return nil, err
	}
	opts := source.FileOptions{Speed: c.Speed, Repeat: max(c.Repeat, 1) - 1, Filter: c.Filter}
	if rebase {
		opts.Rebase = time.Now
	}
	return source.PcapFile(c.Path, opts), nil
}

func (n *Node) loadStatus() api.LoadStatus {
	st, shed := n.sensor.Load()
	return api.LoadStatus{
		Level: st.Level, CPU: st.CPU, CPULimit: st.CPULimit, Memory: st.Memory, MemoryLimit: st.MemLimit, Upward: st.Upward, Waited: st.Waited,
		CutBytes: shed.CutBytes, Flows: shed.Flows, FlowBytes: shed.FlowBytes,
		Held: shed.Budget.Total(), HeldMost: shed.Budget.Most, GaveWay: shed.Budget.Times, GaveBytes: shed.Budget.Bytes,
	}
}

func (n *Node) evidenceStatus() *api.EvidenceStatus {
	st, on := n.sensor.Evidence()
	if !on {
		return nil
	}
	return &api.EvidenceStatus{
		Files: st.Files, Bytes: st.Bytes, Written: st.Written, Removed: st.Removed, NotKept: st.Refused + st.Lost + st.Failed, Error: st.Error,
	}
}

// countLoad publishes load, shedding and evidence.
func (n *Node) countLoad() {
	number := func(kind monitor.Kind, name, help string, read func(api.LoadStatus) float64) {
		n.addFamily(monitor.Family{Name: name, Help: help, Kind: kind, Read: func(emit func(float64, ...string)) { emit(read(n.loadStatus())) }})
	}
	number(monitor.Gauge, "fengsui_load_level", "Load level of packet inspection, 0 is all.", func(l api.LoadStatus) float64 { return float64(l.Level) })
	number(monitor.Gauge, "fengsui_cpu_percent", "Share of the processors this process used in the last second.", func(l api.LoadStatus) float64 { return l.CPU })
	number(monitor.Gauge, "fengsui_memory_percent", "Share of the machine's memory this process holds.", func(l api.LoadStatus) float64 { return l.Memory })
	number(monitor.Counter, "fengsui_upward_bytes_total", "Bytes of records sent to the parent site.", func(l api.LoadStatus) float64 { return float64(l.Upward) })
	number(monitor.Counter, "fengsui_upward_waited_seconds_total", "Time records waited for their turn upward.", func(l api.LoadStatus) float64 { return l.Waited })
	number(monitor.Counter, "fengsui_shed_payload_bytes_total", "Payload not inspected because of load.", func(l api.LoadStatus) float64 { return float64(l.CutBytes) })
	number(monitor.Counter, "fengsui_shed_flows_total", "Flows let go because of load.", func(l api.LoadStatus) float64 { return float64(l.Flows) })
	number(monitor.Counter, "fengsui_shed_flow_bytes_total", "Payload of flows let go because of load.", func(l api.LoadStatus) float64 { return float64(l.FlowBytes) })
	number(monitor.Gauge, "fengsui_traffic_memory_bytes", "Bytes held for the traffic being read.", func(l api.LoadStatus) float64 { return float64(l.Held) })
	number(monitor.Counter, "fengsui_traffic_memory_given_way_total", "Times a flow had to let go of what it held because that memory was full.", func(l api.LoadStatus) float64 { return float64(l.GaveWay) })
	evidence := func(kind monitor.Kind, name, help string, read func(*api.EvidenceStatus) uint64) {
		n.addFamily(monitor.Family{Name: name, Help: help, Kind: kind, Read: func(emit func(float64, ...string)) {
			if st := n.evidenceStatus(); st != nil {
				emit(float64(read(st)))
			}
		}})
	}
	evidence(monitor.Gauge, "fengsui_evidence_files", "Files of alerts' packets on disk.", func(e *api.EvidenceStatus) uint64 { return e.Files })
	evidence(monitor.Gauge, "fengsui_evidence_bytes", "Size of those files.", func(e *api.EvidenceStatus) uint64 { return e.Bytes })
	evidence(monitor.Counter, "fengsui_evidence_written_total", "Files of alerts' packets written.", func(e *api.EvidenceStatus) uint64 { return e.Written })
	evidence(monitor.Counter, "fengsui_evidence_removed_total", "Files of alerts' packets removed to make room.", func(e *api.EvidenceStatus) uint64 { return e.Removed })
	evidence(monitor.Counter, "fengsui_evidence_not_kept_total", "Alerts whose packets were not kept.", func(e *api.EvidenceStatus) uint64 { return e.NotKept })
}

// overloaded raises an alert: a node beyond its limits inspects less, which is what an attacker may be after.
func (n *Node) overloaded(s governor.Status) {
	n.raise(&alert.Alert{
		Detector: alert.Collection, Rule: "overloaded", Class: "Sensor overloaded", Grade: alert.Medium, Indicator: n.cfg.Node,
		Msg:      fmt.Sprintf("node %s is beyond its limits and inspects less: processors %.0f %%, memory %.0f %%", n.cfg.Node, s.CPU, s.Memory),
		Metadata: map[string][]string{"title_zh": {"节点负载超限，检测已降级：" + n.cfg.Node}},
	})
}
