package nodebench

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/task"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/infra/resident"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/site/tree"
	"fengsui/node/storage/format"
)

// Ledger configures RunLedger.
type Ledger struct {
	Records  int
	Dir      string // emptied afterwards by the caller
	Capture  string // packet capture whose alerts serve as templates
	Rules    []byte
	Progress func(step string)
}

// LedgerResults holds the measurements of RunLedger. Times are in seconds unless a comment says otherwise. A segment
// is an archive file to which older records are moved from the state database.
type LedgerResults struct {
	Records int `json:"records"`
	// number of alerts that the sensor raised; the records are variations of these
	Templates       int     `json:"templates"`
	AppendPerSecond float64 `json:"append_per_second"`
	StateBytes      int64   `json:"state_db_bytes"` // peak size of the state database, whose file never shrinks
	Segments        uint64  `json:"segments"`
	SegmentRecords  uint64  `json:"segment_records"`
	SegmentBytes    uint64  `json:"segment_bytes"`
	BytesPerRecord  float64 `json:"segment_bytes_per_record"`
	SnapshotSeconds float64 `json:"snapshot"`
	SnapshotBytes   int64   `json:"snapshot_bytes"`
	RestartSeconds  float64 `json:"restart_to_serving"`
	ResidentBytes   int64   `json:"resident_bytes"`      // resident memory when idle
	ResidentPeak    int64   `json:"resident_most_bytes"` // peak resident memory under load
	// IdleP99 and ArchivingP99 are the 99th percentiles of commit latency in milliseconds, on an idle node and while
	// records are being archived.
	IdleP99      float64 `json:"commit_p99_quiet_ms"`
	ArchivingP99 float64 `json:"commit_p99_sealing_ms"`
	// These are the times until an added node is a voting member, and until it holds every segment.
	SecondsUntilNewNodeVotes          float64 `json:"new_node_votes"`
	SecondsUntilNewNodeHasAllSegments float64 `json:"new_node_has_all_segments"`
}

// bench is a site under measurement.
type bench struct {
	Ledger
	ctx       context.Context
	templates []journal.Record // kept encoded, because decoded they would use more memory than the node under test
	node      *measuredNode
	results   LedgerResults
}

// RunLedger fills a single-node site with distinct alerts and measures it. It uses a real node, a real disk and the
// real write path of the ledger.
func RunLedger(ctx context.Context, cfg Ledger) (*LedgerResults, error) {
	be := &bench{Ledger: cfg, ctx: ctx}
	be.results.Records = cfg.Records
	for _, step := range []struct {
		name string
		do   func() error
	}{
		{"letting the sensor make alerts", be.makeTemplates},
		{"filling the ledger", be.withPeakMemory(be.fillLedger)},
		{"waiting until closed runs are segments", be.withPeakMemory(be.waitForSegments)},
		{"measuring commits, quiet and while runs are sealed", be.withPeakMemory(be.measureCommits)},
		{"measuring the state", be.measureState},
		{"restarting", be.measureRestart},
		{"adding a node", be.measureJoin},
	} {
		cfg.Progress(step.name)
		if err := step.do(); err != nil {
			return nil, errors.Join(fmt.Errorf("%s: %w", step.name, err), be.stop())
		}
	}
	return &be.results, be.stop()
}

// withPeakMemory wraps a step so that it counts towards the peak memory use.
func (be *bench) withPeakMemory(step func() error) func() error {
	return func() error {
		peak, err := resident.Peak(step)
		be.results.ResidentPeak = max(be.results.ResidentPeak, peak)
		return err
	}
}

// initNode sets up and starts a node in its own directory. token is an invitation to an existing site, or "" to create
// a new site.
func (be *bench) initNode(dir, name, token string) (*measuredNode, error) {
	cfg, err := newConfig(filepath.Join(be.Dir, dir), name)
	if err != nil {
		return nil, err
	}
	cfg.FoldWindow = 0 // do not aggregate repeated alerts
	if err := node.Init(be.ctx, cfg, node.InitOptions{Token: token, NoBuiltin: true}); err != nil {
		return nil, err
	}
	return startNode(cfg, nil /* engine */)
}

func (be *bench) stop() error {
	if be.node == nil {
		return nil
	}
	n := be.node
	be.node = nil
	return n.Stop()
}

// waitFor calls f until it returns true or an error.
func (be *bench) waitFor(f func() (bool, error)) error {
	return pollUntil(be.ctx, 10*time.Millisecond, f)
}

// makeTemplates replays the capture in a separate site, so that the rules do not count towards the memory of the
// measured site.
func (be *bench) makeTemplates() (err error) {
	be.node, err = be.initNode("sensor", "n1", "")
	if err != nil {
		return err
	}
	n := be.node
	if err := be.waitFor(func() (bool, error) { return n.Cluster.IsLeader(), nil }); err != nil {
		return err
	}
	if err := n.loadRules(be.ctx, be.Rules); err != nil {
		return err
	}
	if _, err := n.replay(be.ctx, be.Capture); err != nil {
		return err
	}
	// Severe alerts are kept in the journal of ClassAlarm, and all others in that of ClassAlert.
	for _, class := range []wire.Class{wire.ClassAlert, wire.ClassAlarm} {
		entries, err := n.Entries(class)
		if err != nil {
			return err
		}
		for _, e := range entries {
			records, err := n.Codec.Records(e, n.Cred.Sealer)
			if err != nil {
				return err
			}
			be.templates = append(be.templates, records...)
		}
	}
	be.results.Templates = len(be.templates)
	be.Rules = nil // so that their memory can be freed before the measurements
	if len(be.templates) == 0 {
		return errors.New("the rules find nothing in the capture")
	}
	err = be.stop()
	runtime.GC() // objects that the sensor put into pools survive one garbage collection
	debug.FreeOSMemory()
	return err
}

// producer generates batches as a busy node does.
type producer struct {
	bench           *bench
	random          *rand.Rand
	process         journal.Process // identifies one execution of a node, within which records and batches are numbered
	ids             *journal.IDs
	lastBatchNumber map[wire.Class]uint64
}

func (be *bench) newProducer(seed uint64) *producer {
	p := journal.NewProcess(time.Now())
	return &producer{
		bench:           be,
		random:          rand.New(rand.NewPCG(seed, 1)),
		process:         p,
		ids:             journal.NewIDs(p),
		lastBatchNumber: map[wire.Class]uint64{},
	}
}

// record returns a variation of a template alert, with a different time, hosts, ports and flow. An alert record has two
// parts. The first (journal.TagEvent) describes the event, and the second (journal.TagParties) the parties involved.
func (p *producer) record(template *journal.Record) (journal.Record, error) {
	details, errDetails := alertcodec.DecodeAlert(template.Type, template.Parts[0].Data)
	parties, errParties := alertcodec.DecodeAlert(template.Type, template.Parts[1].Data)
	if err := errors.Join(errDetails, errParties); err != nil {
		return journal.Record{}, err
	}
	now := time.Now().UnixNano()
	id := p.ids.Next()
	// The alert gets a new ID, is detected now, occurred within the last second, and has no First or Last time.
	details.Id = id[:]
	details.Detected = now
	details.Timestamp = now - int64(p.random.IntN(int(time.Second)))
	details.First, details.Last = 0, 0
	// The flow goes from a random unprivileged port in 10.0.0.0/14 to a random host in 198.51.100.0/24.
	parties.FlowId = p.random.Uint64()
	parties.SrcPort = uint32(1024 + p.random.IntN(64000))
	parties.SrcIp = []byte{10, byte(p.random.IntN(4)), byte(p.random.IntN(256)), byte(p.random.IntN(256))}
	parties.DestIp = []byte{198, 51, 100, byte(p.random.IntN(256))}
	r := journal.Record{ID: id, At: details.Timestamp, Level: template.Level, Type: template.Type}
	for _, part := range []struct {
		tag   journal.Tag
		alert *wire.Alert
	}{{journal.TagEvent, details}, {journal.TagParties, parties}} {
		b, err := alertcodec.EncodeAlert(part.alert)
		if err != nil {
			return r, err
		}
		r.Parts = append(r.Parts, journal.Part{Tag: part.tag, Data: b})
	}
	return r, nil
}

// batch returns one encrypted and encoded batch with size records of a class.
func (p *producer) batch(class wire.Class, size int) ([]byte, error) {
	list := make([]journal.Record, 0, size)
	for len(list) < size {
		r, err := p.record(&p.bench.templates[p.random.IntN(len(p.bench.templates))])
		if err != nil {
			return nil, err
		}
		list = append(list, r)
	}
	n := p.bench.node
	b, err := n.Codec.Form(list)
	if err != nil {
		return nil, err
	}
	p.lastBatchNumber[class]++
	f := journal.Formed{
		Origin:  n.Site,
		Class:   class,
		Process: p.process,
		Number:  p.lastBatchNumber[class],
		Outline: b.Outline, // the metadata that can be read without decrypting the batch
		Sealed:  b.Seal(n.Cred.Sealer, class),
	}
	return f.Encode(), nil
}

const (
	benchRecordsPerBatch    = 256
	benchBatchesPerProposal = 4 // a proposal is one request to the ledger to commit batches
	benchWorkers            = 3
)

// commitRecords commits the given number of records, as fast as the site accepts them.
func (be *bench) commitRecords(records int, seed uint64) error {
	var workers errgroup.Group
	for w := range benchWorkers {
		// Divide the records evenly. The first workers each take one record of the remainder.
		share := records / benchWorkers
		if w < records%benchWorkers {
			share++
		}
		workers.Go(func() error { return be.newProducer(seed + uint64(w)).commit(share) })
	}
	return workers.Wait()
}

func (p *producer) commit(records int) error {
	for records > 0 {
		var group [][]byte
		for records > 0 && len(group) < benchBatchesPerProposal {
			size := min(records, benchRecordsPerBatch)
			b, err := p.batch(wire.ClassAlert, size)
			if err != nil {
				return err
			}
			group = append(group, b)
			records -= size
		}
		// The ledger may accept only the first few batches.
		for len(group) > 0 {
			answers, err := p.bench.node.mesh.AppendOwn(p.bench.ctx, group)
			if err != nil {
				return err
			}
			group = group[len(answers):]
		}
	}
	return nil
}

func (be *bench) fillLedger() (err error) {
	be.node, err = be.initNode("ledger", "n1", "")
	if err != nil {
		return err
	}
	if err := be.waitFor(func() (bool, error) { return be.node.Cluster.IsLeader(), nil }); err != nil {
		return err
	}
	start := time.Now()
	// Report progress after each tenth of the records, but not more often than every minProgressStep records.
	const minProgressStep = 1 << 18
	progressStep := max(be.Records/10, minProgressStep)
	for done := 0; done < be.Records; {
		part := min(be.Records-done, progressStep)
		if err := be.commitRecords(part, uint64(done)); err != nil {
			return err
		}
		done += part
		be.Progress(fmt.Sprintf("  %d records after %v, %d MB resident", done, time.Since(start).Round(time.Second),
			resident.Bytes()>>20))
	}
	be.results.AppendPerSecond = float64(be.Records) / time.Since(start).Seconds()
	return nil
}

// waitForSegments waits until every closed run has been archived. A run is a range of journal entries, and it is closed
// once it is full. Archiving moves it from the state database to a segment file.
func (be *bench) waitForSegments() error {
	return be.waitFor(func() (bool, error) {
		// Waiting is the archiver's count of closed runs, and ClosedRuns counts them in the state database itself.
		s := be.node.History.Stats()
		return s.Waiting == 0 && be.node.ClosedRuns() == 0, nil
	})
}

// waitUntilIdle waits until the node has read the new alerts for triage, verdicts and daily totals. It says so if the node
// is still busy after maxWait.
func (be *bench) waitUntilIdle() error {
	const (
		interval   = 500 * time.Millisecond
		maxIdleCPU = interval / 10
		maxWait    = 3 * time.Minute
	)
	for range maxWait / interval {
		before := cpuTimeWithChildren()
		if !task.Sleep(be.ctx, interval) {
			return context.Cause(be.ctx)
		}
		if cpuTimeWithChildren()-before <= maxIdleCPU {
			return nil
		}
	}
	be.Progress("  the process is still busy, so the figures for an idle node are too high")
	return nil
}

// measureCommits measures the commit latency of single alerts in sequence, both on an idle node and while a run is
// being archived.
func (be *bench) measureCommits() error {
	// The large seeds here and below differ from those that fillLedger has used.
	p := be.newProducer(1 << 40)
	// measureP99 commits one alert after another for as long as more returns true, and returns the 99th percentile of
	// their latencies in milliseconds.
	measureP99 := func(more func(i int) bool) (p99 float64, err error) {
		var latenciesMs []float64
		for i := 0; more(i); i++ {
			b, err := p.batch(wire.ClassAlarm, 1)
			if err != nil {
				return 0, err
			}
			start := time.Now()
			if _, err := be.node.mesh.AppendOwn(be.ctx, [][]byte{b}); err != nil {
				return 0, err
			}
			latenciesMs = append(latenciesMs, float64(time.Since(start).Microseconds())/1000)
			if !task.Sleep(be.ctx, 2*time.Millisecond) {
				return 0, context.Cause(be.ctx)
			}
		}
		slices.Sort(latenciesMs)
		return latenciesMs[len(latenciesMs)*99/100], nil
	}
	var idle, archiving []float64
	// Alternate between the two measurements, so that other load on the machine affects both. The median of each is
	// reported.
	const rounds, idleCommits = 3, 400
	for round := range rounds {
		if err := be.waitUntilIdle(); err != nil {
			return err
		}
		idleP99, err := measureP99(func(i int) bool { return i < idleCommits })
		if err != nil {
			return err
		}
		if err := be.commitRecords(journal.RunRecordsMax, uint64(1<<41+round)); err != nil { // closes one run
			return err
		}
		// Commit at least one alert, and continue until the run has been archived.
		archivingP99, err := measureP99(func(i int) bool { return i == 0 || be.node.ClosedRuns() > 0 })
		if err != nil {
			return err
		}
		idle = append(idle, idleP99)
		archiving = append(archiving, archivingP99)
	}
	slices.Sort(idle)
	slices.Sort(archiving)
	be.results.IdleP99 = idle[len(idle)/2]
	be.results.ArchivingP99 = archiving[len(archiving)/2]
	return nil
}

// measureState measures the size of the state and the segments, the size and duration of a snapshot, and the idle
// memory use.
func (be *bench) measureState() error {
	if err := be.waitUntilIdle(); err != nil {
		return err
	}
	info, err := os.Stat(filepath.Join(be.node.Config.Data, format.StateDir, "state.db"))
	if err != nil {
		return err
	}
	be.results.StateBytes = info.Size()
	runs, err := be.node.mesh.Runs()
	if err != nil {
		return err
	}
	for _, r := range runs {
		if r.Sealed {
			be.results.Segments++
			be.results.SegmentRecords += r.Records
			be.results.SegmentBytes += r.Size
		}
	}
	be.results.BytesPerRecord = float64(be.results.SegmentBytes) / float64(max(be.results.SegmentRecords, 1))
	count := &byteCount{}
	start := time.Now()
	if _, err := be.node.mesh.State.Copy(count); err != nil {
		return err
	}
	be.results.SnapshotSeconds = time.Since(start).Seconds()
	be.results.SnapshotBytes = count.n
	debug.FreeOSMemory()
	be.results.ResidentBytes = resident.Bytes()
	return nil
}

type byteCount struct{ n int64 }

func (c *byteCount) Write(p []byte) (int, error) {
	c.n += int64(len(p))
	return len(p), nil
}

// measureRestart stops the node, and measures the time until a new one has committed an alert and listed the newest
// alerts.
func (be *bench) measureRestart() error {
	cfg := *be.node.Config
	if err := be.stop(); err != nil {
		return err
	}
	start := time.Now()
	n, err := startNode(cfg, nil /* engine */)
	if err != nil {
		return err
	}
	be.node = n
	const seed = 1 << 42 // differs from the seeds of the earlier steps
	b, err := be.newProducer(seed).batch(wire.ClassAlarm, 1)
	if err != nil {
		return err
	}
	if err := be.waitFor(func() (bool, error) {
		_, err := n.mesh.AppendOwn(be.ctx, [][]byte{b})
		return err == nil, nil
	}); err != nil {
		return err
	}
	reader := moduleOf[*recordsmod.Module](n.Node).Reader
	if _, err := reader.Alerts(be.ctx, api.AlertFilter{Newest: true, Limit: 10}); err != nil {
		return err
	}
	be.results.RestartSeconds = time.Since(start).Seconds()
	return nil
}

// measureJoin adds a second node, and measures the time until it votes and until it holds all segments.
func (be *bench) measureJoin() error {
	request := api.InviteRequest{Purpose: "node", Name: "n2", TTL: time.Hour}
	invite, err := moduleOf[*tree.Tree](be.node.Node).Invite(be.ctx, request)
	if err != nil {
		return err
	}
	start := time.Now()
	second, err := be.initNode("second", "n2", invite.Token)
	if err != nil {
		return err
	}
	err = be.waitFor(func() (bool, error) { return second.mesh.IsMember(), nil })
	be.results.SecondsUntilNewNodeVotes = time.Since(start).Seconds()
	if err == nil {
		err = be.waitFor(func() (bool, error) {
			runs, err := second.mesh.Runs()
			if err != nil {
				return false, err
			}
			lacksSegment := func(r *journal.Run) bool { return r.Sealed && !slices.Contains(r.Holders, "n2") }
			return !slices.ContainsFunc(runs, lacksSegment), nil
		})
		be.results.SecondsUntilNewNodeHasAllSegments = time.Since(start).Seconds()
	}
	return errors.Join(err, second.Stop())
}

// AlertSource produces any number of distinct alerts, modelled on those that the sensor raises for a capture.
type AlertSource struct{ bench bench }

// NewAlertSource runs the sensor over the benchmark's capture.
func NewAlertSource(ctx context.Context, b Ledger) (*AlertSource, error) {
	source := &AlertSource{bench{Ledger: b, ctx: ctx}}
	return source, source.bench.makeTemplates()
}

// Fill commits this many alerts to a node's ledger. Each seed gives other alerts.
func (s *AlertSource) Fill(n *node.Node, records int, seed uint64) error {
	s.bench.node = newMeasuredNode(n)
	return s.bench.commitRecords(records, seed)
}

// NewGenerator returns a function that makes the next alert record for a node.
func (s *AlertSource) NewGenerator(n *node.Node, seed uint64) func() (journal.Record, error) {
	s.bench.node = newMeasuredNode(n)
	p := s.bench.newProducer(seed)
	templates := s.bench.templates
	next := 0
	return func() (journal.Record, error) {
		template := &templates[next%len(templates)]
		next++
		return p.record(template)
	}
}
