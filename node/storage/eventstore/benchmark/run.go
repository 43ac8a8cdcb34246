package benchmark

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/node/storage/victorialogs"
)

// Config configures a benchmark run. The event store keeps each class of events, such as traffic or logs, in a separate
// storage. Each storage is served by its own VictoriaLogs process, which is called an engine.
type Config struct {
	Rows        int
	Dir         string   // holds the storages; not cleaned up afterwards
	Command     []string // command that starts this program as an engine
	CommunityID bool     // give each generated flow a Community ID, the standard flow hash
	Progress    func(string)
}

// Result holds the measurements.
//
// Each ratio is the cost of an operation through the store's client, divided by its cost on the bare engine. Bare means
// that the engine receives requests that are already encoded, and that its responses are discarded. A ratio of 1 thus
// means that the client adds no overhead. Other programs disturb timings, so inserts are compared by CPU time, and
// queries by their fastest round.
type Result struct {
	Rows          int     `json:"rows"`
	RowsPerSecond float64 `json:"inserted_per_second"`
	InsertRatio   float64 `json:"insert_ratio"`
	// CPU time of this process to generate, copy and encode one event
	SenderMicros        float64 `json:"sender_cpu_us_a_row"`
	EngineMicros        float64 `json:"engine_cpu_us_a_row"`
	BytesPerRow         float64 `json:"bytes_a_row"`
	EngineResidentBytes float64 `json:"engine_resident_bytes"`
	Queries             []Query `json:"questions"`
}

// Query is the result of one search, repeated for at least five rounds with warm caches. Seconds is the median duration
// of a round. Found is the number that the search returned: a count, or its number of results.
type Query struct {
	Name    string  `json:"name"`
	Seconds float64 `json:"seconds"`
	// CPU is the engine's mean CPU time per round. On an otherwise idle machine, Seconds is about CPU divided by the
	// number of cores.
	CPU   float64 `json:"engine_cpu_seconds"`
	Ratio float64 `json:"ratio"`
	Found uint64  `json:"found"`
}

const (
	batchRows     = 4096
	minRounds     = 5
	maxRounds     = 50 // for fast queries
	repeatBudget  = time.Second
	baselineClass = event.ClassLog // class whose otherwise unused storage receives the bare inserts

	engineCPU       = "engine_cpu_seconds_total"
	metricsCacheTTL = 1100 * time.Millisecond // the engine caches all metrics except engineCPU for a second
)

// Run runs the benchmark.
func Run(ctx context.Context, cfg Config) (r *Result, err error) {
	s, err := victorialogs.New(victorialogs.Config{
		Node:    "000000/bench",
		Dir:     cfg.Dir,
		Command: cfg.Command,
		Logger:  slog.New(slog.DiscardHandler),
	})
	if err != nil {
		return nil, err
	}
	storeCtx, stop := context.WithCancel(ctx)
	ended := make(chan error, 1)
	go func() { ended <- s.Run(storeCtx) }()
	defer func() {
		stop()
		err = errors.Join(err, <-ended)
	}()
	if err := s.Ready(ctx); err != nil {
		return nil, err
	}
	m := &measurement{Config: cfg, store: s, newestEventTime: time.Now(), result: Result{Rows: cfg.Rows}}
	for _, step := range []func(context.Context) error{m.measureInserts, m.measureSize, m.measureQueries} {
		if err := step(ctx); err != nil {
			return nil, err
		}
	}
	return &m.result, nil
}

type measurement struct {
	Config
	store           *victorialogs.Store
	newestEventTime time.Time
	result          Result
}

// measureInserts inserts all rows through the client. For comparison, it then sends the same rows as encoded requests
// to the storage of baselineClass. The baseline must receive all the rows, not a sample. With fewer rows, its engine
// would merge less and write shorter blocks, so the costs would not be comparable.
func (m *measurement) measureInserts(ctx context.Context) error {
	r := &m.result
	began := time.Now()
	cpuAtStart := cpuTime()
	if err := m.forEachBatch(func(b *event.Batch) error {
		return m.store.Insert(ctx, event.ClassTraffic, b)
	}); err != nil {
		return err
	}
	r.RowsPerSecond = float64(m.Rows) / time.Since(began).Seconds()
	r.SenderMicros = (cpuTime() - cpuAtStart).Seconds() * 1e6 / float64(m.Rows)
	m.Progress("merging")
	if err := m.waitForMerges(ctx, event.ClassTraffic); err != nil {
		return err
	}
	var encoding time.Duration
	if err := m.forEachBatch(func(b *event.Batch) error {
		before := cpuTime()
		body := m.store.EncodeInsert(baselineClass, b)
		encoding += cpuTime() - before
		return m.store.RawRequest(ctx, baselineClass, "/internal/insert", nil, body)
	}); err != nil {
		return err
	}
	m.Progress("merging")
	if err := m.waitForMerges(ctx, baselineClass); err != nil {
		return err
	}
	viaClientCPU, err := m.store.Metric(ctx, event.ClassTraffic, engineCPU)
	if err != nil {
		return err
	}
	bareCPU, err := m.store.Metric(ctx, baselineClass, engineCPU)
	r.EngineMicros = viaClientCPU * 1e6 / float64(m.Rows)
	// The client's cost is its engine's CPU time plus the CPU time for encoding. The encoding was timed during the
	// baseline pass, where it is a separate step.
	r.InsertRatio = (viaClientCPU + encoding.Seconds()) / bareCPU
	return err
}

// forEachBatch generates all rows and passes them to send. Every call generates the same rows.
func (m *measurement) forEachBatch(send func(*event.Batch) error) error {
	g := newGenerator(m.Rows, m.newestEventTime, m.CommunityID)
	var b event.Batch
	for n := 0; g.generated < m.Rows; n++ {
		g.fill(&b, min(batchRows, m.Rows-g.generated))
		if err := send(&b); err != nil {
			return err
		}
		const batchesPerProgressReport = 256
		if (n+1)%batchesPerProgressReport == 0 {
			m.Progress(fmt.Sprintf("%d rows", g.generated))
		}
	}
	return nil
}

func cpuTime() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // cannot fail for the own process
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// waitForMerges waits until a storage has flushed all rows and finished its automatic merges. During a merge, rows are
// on disk twice.
func (m *measurement) waitForMerges(ctx context.Context, c event.Class) error {
	if err := m.store.Flush(ctx, c); err != nil {
		return err
	}
	// Sample the metrics until two consecutive samples show no in-memory parts and no active merges. Any activity
	// resets the count.
	for quietSamples := 0; quietSamples < 2; {
		if !task.Sleep(ctx, metricsCacheTTL) {
			return context.Cause(ctx)
		}
		quietSamples++
		for _, name := range []string{
			`vl_storage_parts{type="storage/inmemory"}`,
			`vl_active_merges{type="storage/small"}`,
			`vl_active_merges{type="storage/big"}`,
		} {
			n, err := m.store.Metric(ctx, c, name)
			if err != nil {
				return err
			}
			if n > 0 {
				quietSamples = 0
			}
		}
	}
	return nil
}

// measureSize counts the bytes on disk without forcing a merge, because a node forces none either.
func (m *measurement) measureSize(ctx context.Context) (err error) {
	var bytes int64
	err = filepath.WalkDir(filepath.Join(m.Dir, "events", "data"), func(_ string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		info, err := d.Info()
		if err == nil {
			bytes += info.Size()
		}
		return err
	})
	m.result.BytesPerRow = float64(bytes) / float64(m.Rows)
	if err != nil {
		return fmt.Errorf("measure the store's size: %w", err)
	}
	m.result.EngineResidentBytes, err = m.store.Metric(ctx, event.ClassTraffic, "process_resident_memory_bytes")
	return err
}

// search is a query through our client, with the equivalent request to the bare engine.
type search struct {
	name      string
	viaClient func(ctx context.Context) (uint64, error)
	path      string
	form      url.Values
}

// measureQueries runs each query alternately through our client and on the bare engine. Fast queries get more rounds.
func (m *measurement) measureQueries(ctx context.Context) error {
	for _, q := range m.searches() {
		m.Progress(q.name)
		var viaClientTimes, bareTimes []time.Duration
		var found uint64
		var cpu float64
		// After one warm-up round, run at least minRounds, and up to maxRounds while repeatBudget lasts.
		started := time.Now()
		needsRound := func() bool {
			if len(viaClientTimes) <= minRounds {
				return true
			}
			return len(viaClientTimes) <= maxRounds && time.Since(started) < repeatBudget
		}
		for needsRound() {
			before, err := m.store.Metric(ctx, event.ClassTraffic, engineCPU)
			if err != nil {
				return err
			}
			began := time.Now()
			n, err := q.viaClient(ctx)
			if err != nil {
				return fmt.Errorf("%s: %w", q.name, err)
			}
			viaClientTimes = append(viaClientTimes, time.Since(began))
			found = n
			after, err := m.store.Metric(ctx, event.ClassTraffic, engineCPU)
			if err != nil {
				return err
			}
			cpu += after - before
			began = time.Now()
			if err := m.store.RawRequest(ctx, event.ClassTraffic, q.path, q.form, nil); err != nil {
				return fmt.Errorf("%s: %w", q.name, err)
			}
			bareTimes = append(bareTimes, time.Since(began))
		}
		slices.Sort(viaClientTimes[1:]) // element 0 is the warm-up round; after this, element 1 is the fastest round
		m.result.Queries = append(m.result.Queries, Query{
			Name: q.name,
			// Seconds is the median, CPU the mean, and Ratio compares the fastest rounds after the warm-up.
			Seconds: viaClientTimes[len(viaClientTimes)/2].Seconds(),
			CPU:     cpu / float64(len(viaClientTimes)),
			Ratio:   viaClientTimes[1].Seconds() / slices.Min(bareTimes[1:]).Seconds(),
			Found:   found,
		})
	}
	return nil
}

// searches returns the queries to measure. Each covers the whole time range of the generated events.
func (m *measurement) searches() []search {
	const traffic = event.ClassTraffic
	formatTime := func(t time.Time) string { return t.UTC().Format(time.RFC3339Nano) }
	start, end := m.newestEventTime.Add(-eventTimeSpan), m.newestEventTime
	overAllEvents := func(query string) victorialogs.Query {
		return victorialogs.Query{Query: query, Start: start, End: end}
	}
	formFor := func(query string, keyValuePairs ...string) url.Values {
		f := url.Values{"query": {query}, "start": {formatTime(start)}, "end": {formatTime(end)}}
		for i := 0; i < len(keyValuePairs); i += 2 {
			f.Set(keyValuePairs[i], keyValuePairs[i+1])
		}
		return f
	}
	count := func(name, query string) search {
		return search{
			name: name,
			viaClient: func(ctx context.Context) (uint64, error) {
				return m.store.Count(ctx, traffic, overAllEvents(query))
			},
			path: "/select/logsql/query",
			form: formFor(query + " | count() n"),
		}
	}
	top := func(name, field string) search {
		return search{
			name: name,
			viaClient: func(ctx context.Context) (uint64, error) {
				list, _, err := m.store.Top(ctx, traffic, overAllEvents("*"), field, 10)
				return uint64(len(list)), err
			},
			path: "/select/logsql/query",
			form: formFor("* | top 10 by (" + strconv.Quote(field) + ")"),
		}
	}
	newest := func(name, query string) search {
		return search{
			name: name,
			viaClient: func(ctx context.Context) (n uint64, err error) {
				q := overAllEvents(query)
				q.Limit = 100
				err = m.store.Query(ctx, traffic, q, func(victorialogs.Row) error { n++; return nil })
				return n, err
			},
			path: "/select/logsql/query",
			form: formFor(query, "limit", "100"),
		}
	}
	return []search{
		// address(10, 3) is the generator's third address in 10.0.0.0/8. "needle" is a rare word that the generator
		// puts into some events.
		count("equality", "source.ip:="+address(10, 3).String()),
		count("keyword in any field", "*:needle"),
		{
			name: "histogram, 1 h",
			viaClient: func(ctx context.Context) (uint64, error) {
				list, err := m.store.Histogram(ctx, traffic, overAllEvents("*"), time.Hour, 0 /* offset */)
				return uint64(len(list)), err
			},
			path: "/select/logsql/hits",
			form: formFor("*", "step", "1h"),
		},
		newest("newest 100", "*"),
		newest("newest 100 matching", "http.response.status_code:=500"),
		top("top 10 of 4 000 values", "source.ip"),
		top("top 10 of 400 000 values", "destination.ip"),
	}
}
