package sensormod

import (
	"cmp"
	"context"
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"fmt"
	"runtime"
	"time"

	"fengsui/analyze/alert"
	"fengsui/capture/budget"
	"fengsui/capture/file"
	"fengsui/capture/flow"
	"fengsui/capture/pipeline"
	"fengsui/capture/source"
	"fengsui/federation/task"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/sealfile"
	"fengsui/node/config"
	"fengsui/node/infra/limits"
	"fengsui/node/infra/resources"
	"fengsui/node/siem/sensor"
	"fengsui/node/siem/sensor/governor"
	"fengsui/node/site/policy/reconciler"
)

// These are the sizes of buffers on a node without a cap on its memory.
const (
	unwrittenFileBytes   = 128 << 20
	unwrittenPacketBytes = 64 << 20
	recentPacketBytes    = 32 << 20 // of each worker
)

// ringBlocks is how many blocks a small capture ring is divided into if frames allow, so that it covers a longer pause.
const ringBlocks = 32

// openSensor creates the sensor, which passes the packets of capture sources and replays to detection. The resulting
// alerts go to the intake, which commits them to the ledger.
func (m *Module) openSensor() error {
	log := m.Log.With("part", "capture")
	files, tasks, err := m.openFiles()
	if err != nil {
		return err
	}
	m.Governor = governor.New(governor.Config{
		Limits:  m.chooseGovernorLimits(),
		Logger:  m.Log.With("part", "governor"),
		Alarm:   m.raiseOverloadAlert,
		Backlog: func() float64 { return m.Service.Backlog() },
	})
	cfg := sensor.Config{
		Alerts: m.alerting.Service,
		Logger: log,
		Pipeline: pipeline.Config{
			IgnoreChecksums: !m.Config.ChecksumValidation,
			Repairs:         mirrorRepairs(m.Config.Mirror),
			Files:           files,
			Budget:          m.trafficMemory(),
			Flow:            flow.Config{FlowsMax: m.Limits.Value(limits.Flows)},
			Frames:          func(app flow.App) []string { return m.detection.Rules.Engine.Frames(app) },
		},
		Inspector:      m.detection.Rules.Worker,
		Suppress:       m.detection.Suppressions.Gate,
		NewEvaluator:   func(emit func(*alert.Alert)) sensor.Evaluator { return m.alerting.NewEvaluator(emit) },
		Relays:         m.enrich.Relays,
		LabelWebsite:   m.Hooks.LabelWebsite,
		LabelURL:       m.alerting.LabelURL,
		DescribeFaults: m.Hooks.ReplayBlindSpots,
		OpenFile:       openFile,
		OpenInterface:  m.openInterface,
		Events:         m.events.Journal,
		Zones:          m.enrich.Zones,
		Enrich:         m.enrich.TagTraffic,
		Governor:       m.Governor,
		Background:     tasks,
	}
	if err := m.openEvidence(); err != nil {
		return err
	}
	cfg.Background = append(cfg.Background, m.watchEvidence)
	cfg.SampleBytes = m.Limits.Value(limits.TrafficSample)
	cfg.CatchPanic = m.Lifecycle.Catch
	cfg.GroupOf = m.Hooks.GroupOf
	cfg.Evidence, cfg.EvidenceOff = m.Evidence, !m.settings.Manager.KeepsEvidence()
	m.Service, err = sensor.New(cfg)
	return err
}

// chooseGovernorLimits returns the configured limits. A probe's cap is a limit on memory too.
func (m *Module) chooseGovernorLimits() governor.Limits {
	l := governor.Limits{CPU: m.Config.Governor.CPU, Memory: m.Config.Governor.Memory}
	if m.Standalone {
		l.MemoryBytes = m.Limits.Machine().Cap
	}
	return l
}

// trafficMemory returns the memory budget that all sources and replays share.
func (m *Module) trafficMemory() *budget.Budget {
	defaultBytes := m.Limits.Machine().CapTrafficBytes(budget.Size(0, m.usableMemory()))
	return budget.New(budget.Size(cmp.Or(m.Config.Limits.TrafficBytes, defaultBytes), m.usableMemory()))
}

// usableMemory returns the bytes of memory that the node may use.
func (m *Module) usableMemory() uint64 {
	memory := uint64(m.Limits.Machine().Memory)
	if percent := m.Config.Governor.Memory; percent > 0 {
		return min(memory, uint64(float64(resources.MachineMemory())*percent/100))
	}
	return memory
}

// mirrorRepairs converts the mirror settings to the pipeline's workarounds for the defects of mirrored traffic.
func mirrorRepairs(mirror config.Mirror) pipeline.Repairs {
	// Offload accepts a sender whose checksums are invalid from its first segment on, as with checksum offloading.
	// ZeroLength uses the frame's length if the IP header of a TCP segment gives a length of 0.
	r := pipeline.Repairs{Offload: mirror.ChecksumAuto, ZeroLength: mirror.ZeroLength}
	// These accept a TCP session whose SYN/ACK is captured before its SYN, of which only one direction is captured, or
	// whose handshake is missing.
	r.SynAckFirst = mirror.SynAckFirst
	r.OneSided = mirror.AsyncOneside
	r.Midstream = mirror.Midstream
	switch {
	case mirror.VLANAuto:
		r.VLAN = flow.VLANAuto
	case !mirror.VLANTracking:
		r.VLAN = flow.VLANIgnore
	}
	return r
}

// SensorSource converts a configured capture source to a sensor.Source.
func SensorSource(c config.Capture) sensor.Source {
	return sensor.Source{
		Name: c.Name, Path: c.Pcap, Speed: c.Speed, Repeat: c.Repeat, Interface: c.Interface, Filter: c.Filter,
		Workers: c.Workers, SnapLen: c.SnapLen, RingBytes: c.RingBytes, Promiscuous: c.Promiscuous,
	}
}

// openFiles returns the configuration for files extracted from traffic, and the background tasks that it needs.
func (m *Module) openFiles() (*file.Config, []sensor.Task, error) {
	c := &m.Config.Files
	out := &file.Config{
		Keep:        int(c.KeepBytes), // the leading bytes of each file that are kept for inspection
		DigestCache: new(file.DigestCache),
		ReuseMemory: true,
	}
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
	storeConfig := file.StoreConfig{
		Vault:    sealfile.Vault{Sealer: m.Cred.Sealer},
		Dir:      c.Store,
		BytesMax: c.StoreBytes,
		FilesMax: c.StoreFiles,
	}
	storeConfig.MemoryBytesMax = m.Limits.Machine().CapFileBytes(unwrittenFileBytes)
	// c.Judge is the setting that enables the analysis of extracted files.
	if c.Judge && m.Hooks.ScanFiles != nil {
		m.Hooks.ScanFiles(out, &storeConfig)
	}
	store, err := file.OpenStore(storeConfig)
	if err != nil {
		return nil, nil, fmt.Errorf("files.store: %w", err)
	}
	out.Store = store
	m.FileStore = store
	return out, []sensor.Task{store.Run}, nil
}

// countWorkers returns the number of packet workers of an interface that has no setting of its own.
func (m *Module) countWorkers() int {
	return cmp.Or(m.Config.Limits.Workers, m.Limits.Machine().CapWorkers(runtime.NumCPU()))
}

// openInterface opens the capture rings of an interface. The number of rings is the source's Workers setting if that is
// set, or else the setting limits.workers, or else one per CPU that fits. An old kernel allows only one.
//
// notice is called with an error when the interface goes down or disappears, and with nil when capture resumes.
func (m *Module) openInterface(s sensor.Source, notice func(error)) ([]source.Source, error) {
	if err := source.CheckInterface(s.Interface); err != nil {
		return nil, err
	}
	rings := cmp.Or(s.Workers, m.countWorkers())
	if err := source.CheckFanout(); err != nil && rings > 1 {
		m.Log.Warn("capture falls back to one worker", "interface", s.Interface, "wanted", rings, "reason", err)
		rings = 1
	}
	defaultRingBytes := m.Limits.Machine().CapRingBytes(source.RingSize(m.usableMemory(), rings), rings)
	return source.Live(s.Interface, rings, source.LiveOptions{
		SnapLen:      s.SnapLen,
		RingBytes:    cmp.Or(int(s.RingBytes), defaultRingBytes),
		BlockBytes:   min(defaultRingBytes/ringBlocks, 1<<20),
		NoPromisc:    !s.Promiscuous,
		Filter:       s.Filter,
		Notice:       notice,
		BlockTimeout: source.SensorBlockTimeout,
		// A node with a CPU limit shares its machine with work that matters more.
		HighPriority: m.Config.Governor.CPU == 0,
	}), nil
}

// openFile opens a capture file. With rebase, the packets' timestamps are shifted to the present.
func openFile(s sensor.Source, rebase bool) (source.Source, error) {
	if err := source.CheckPcapFile(s.Path); err != nil {
		return nil, err
	}
	// s.Repeat counts all passes over the file, whereas FileOptions.Repeat counts only those after the first.
	opts := source.FileOptions{Speed: s.Speed, Repeat: max(s.Repeat, 1) - 1, Filter: s.Filter}
	if rebase {
		opts.Rebase = time.Now
	}
	return source.PcapFile(s.Path, opts), nil
}

// raiseOverloadAlert raises an alert because an overloaded node inspects less, which may be an attacker's goal.
func (m *Module) raiseOverloadAlert(s governor.Status) {
	m.Alerts.Raise(&alert.Alert{
		Detector:  alert.Collection,
		Rule:      "overloaded",
		Class:     "Sensor overloaded",
		Grade:     alert.Medium,
		Indicator: m.Config.Node,
		Msg: fmt.Sprintf("node %s is beyond its limits and inspects less: processors %.0f %%, memory %.0f %%",
			m.Config.Node, s.CPU, s.Memory),
		Metadata: map[string][]string{"title_zh": {"节点负载超限，检测已降级：" + m.Config.Node}},
	})
}

// priorityCheckInterval is how often the event store's CPU priority is reconsidered.
const priorityCheckInterval = 2 * time.Second

// prioritizeCapture lowers the event store's CPU priority while packets are being read. Packets cannot wait, whereas
// events can wait in the journal, a buffer on disk. If the journal becomes half full, the store gets normal priority
// until the journal is only a quarter full.
func (m *Module) prioritizeCapture(ctx context.Context) error {
	backlogged := false
	errorLogged := false
	for task.Tick(ctx, priorityCheckInterval) {
		st := m.events.Journal.Stats()
		// PinnedBytes is the part of the journal that the store still needs. backlogged is set when that exceeds half
		// of the journal, and stays set until it has fallen to a quarter.
		backlogged = st.PinnedBytes > st.BytesMax/2 || backlogged && st.PinnedBytes > st.BytesMax/4
		// On a busy host, an engine of the lowest priority cannot collect its garbage in time to keep a cap on memory.
		lowPriority := m.Service.IsReading() && !backlogged && m.Limits.Machine().Cap == 0
		if err := m.events.Store.SetLowPriority(lowPriority); err != nil && !errorLogged {
			errorLogged = true
			m.Log.Info("packet processing and the event store run at the same CPU priority", "reason", err)
		}
	}
	return nil
}

// counters returns the totals of alerts and packets, and the CPU time used per processor.
func (m *Module) counters() reconciler.Counters {
	c := reconciler.Counters{At: time.Now()}
	c.Alerts, _ = m.alerting.Service.Counts()
	for _, s := range m.Service.Sources() {
		c.Packets = c.Packets + s.Packets
		c.Dropped = c.Dropped + s.Dropped
	}
	sampleMachine := resources.Self()
	if r, err := sampleMachine(); err == nil && r.Processors > 0 {
		c.Busy = time.Duration(float64(r.CPU) / r.Processors)
	}
	return c
}
