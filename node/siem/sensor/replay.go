package sensor

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"time"

	"fengsui/capture/source"
	"fengsui/federation/task"
	"fengsui/node/api"
	"fengsui/node/siem/detection/alerting"
	"fengsui/node/storage/ingest"
)

// Limits of replays.
const (
	maxConcurrentReplays = 8
	maxRetainedReplays   = 256
	maxRepeats           = 1_000_000
)

// replay is one job that runs a capture file through the node's detection. Its alerts are queued for the ledger, the
// site's replicated database. queuedAlerts tracks whether they have been committed there.
type replay struct {
	id      string
	path    string
	started time.Time
	cancel  context.CancelFunc
	done    chan struct{} // closed when the job has ended and no longer waits for its alerts to be committed

	queuedAlerts *ingest.Job

	mu sync.Mutex
	// src, worker and sink are released when the job ends, because a worker holds memory for flows and evidence.
	src           source.Source
	worker        *worker
	sink          *alerting.Sink
	finalCounters api.Replay // the counters of src, worker and sink at the time of their release
	state         string
	err           error
	ended         time.Time
}

// Start begins a replay, which continues after the call returns.
func (s *Sensor) Start(ctx context.Context, req api.ReplayRequest) (api.Replay, error) {
	if req.Repeat == 0 {
		req.Repeat = 1
	}
	if req.Repeat > maxRepeats {
		return api.Replay{}, api.Problemf(api.CodeBadRequest, "", "repeat is %d, at most %d", req.Repeat, maxRepeats)
	}
	if err := checkReadable(req.Path); err != nil {
		return api.Replay{}, err
	}
	src, err := s.cfg.OpenFile(Source{Path: req.Path, Speed: req.Speed, Repeat: req.Repeat}, req.Rebase)
	if err != nil {
		return api.Replay{}, api.Problemf(api.CodeRefused, "", "%v", err)
	}
	j, err := s.startReplay(ctx, req, src)
	if err != nil {
		return api.Replay{}, err
	}
	return j.status(), nil
}

// startReplay starts a job for an opened capture.
func (s *Sensor) startReplay(ctx context.Context, req api.ReplayRequest, src source.Source) (*replay, error) {
	select { // a node reports ready once its services are started, which may be before Run begins
	case <-s.started:
	case <-ctx.Done():
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.runCtx == nil {
		return nil, api.Problemf(api.CodeUnavailable, "", "the node is not ready to read captures")
	}
	running := 0
	for _, j := range s.replays {
		if st := j.status(); st.State == "running" {
			running++
		}
	}
	if running >= maxConcurrentReplays {
		return nil, api.Problemf(api.CodeBusy, "wait for one to end, or cancel one", "%d replays are running", running)
	}
	s.lastReplayNumber++
	ctx, cancel := context.WithCancel(s.runCtx)
	j := &replay{
		id:           "r" + strconv.FormatUint(s.lastReplayNumber, 10),
		path:         req.Path,
		started:      time.Now(),
		cancel:       cancel,
		done:         make(chan struct{}),
		src:          src,
		queuedAlerts: &ingest.Job{},
		state:        "running",
	}
	// Speed 0 means as fast as possible, in which case alerts are sent in batches.
	from := alerting.Source{Job: j.queuedAlerts, Batching: req.Speed <= 0}
	// Setting ReplayName labels the alerts as replayed, and lists them under the current time. That is the default, but
	// two options turn it off. Rebase shifts the packet times to the present. OwnTime lists the alerts under the
	// capture's own times.
	if !req.Rebase && !req.OwnTime {
		from.ReplayName = filepath.Base(req.Path)
	}
	j.sink = s.cfg.Alerts.NewSink(ctx, from)
	j.worker = s.newWorker("replay "+j.id, j.sink)
	// Keep only the newest jobs. The packets of the dropped jobs still count in ReplayTotals.
	s.replays = append([]*replay{j}, s.replays...)
	for _, old := range s.replays[min(len(s.replays), maxRetainedReplays):] {
		s.forgottenReplayPackets += old.status().Packets
	}
	s.replays = s.replays[:min(len(s.replays), maxRetainedReplays)]
	s.replaysRunning.Go(func() { s.runReplay(ctx, j) })
	return j, nil
}

// checkReadable turns the most common problems with a path into one-line errors.
func checkReadable(path string) error {
	_, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return api.Problemf(api.CodeNotFound, "", "no file %s on the node's machine", path)
	case errors.Is(err, fs.ErrPermission):
		return api.Problemf(api.CodeRefused, "the node runs as another user than you", "the node may not read %s", path)
	case err != nil:
		return api.Problemf(api.CodeRefused, "", "access %s: %v", path, err)
	}
	return nil
}

func (s *Sensor) runReplay(ctx context.Context, r *replay) {
	defer r.cancel()
	// Only this goroutine changes r.src, r.worker and r.sink, so it reads them without the lock. timingSource records
	// the times of the first and the last packet.
	src := &timingSource{Source: r.src}
	replayWorker := r.worker
	sink := r.sink
	var hints []api.BlindSpot
	// No service supervises this goroutine, so a panic after the last packet would end the node.
	err := task.Catch(func() error {
		defer sink.Close()
		err := s.processFrames(ctx, src, replayWorker, sink)
		// Tell the user about faults of the capture that may have hidden attacks, such as one-sided sessions.
		if stats := replayWorker.pipe.Stats(); s.cfg.DescribeFaults != nil {
			hints = s.cfg.DescribeFaults(s.cfg.Pipeline.Faults(&stats))
		}
		return err
	})
	state := "done"
	switch {
	case ctx.Err() != nil:
		state, err = "cancelled", nil
	case err != nil:
		state = "failed"
	}
	// The job counts as running until the ledger has its alerts. A node that is stopping does not wait for that.
	if waitErr := r.queuedAlerts.Wait(ctx); waitErr != nil && state == "done" {
		state = "cancelled"
	}
	r.mu.Lock()
	r.state = state
	r.err = err
	r.ended = time.Now()
	r.finalCounters = r.counters()
	r.finalCounters.First = src.first
	r.finalCounters.Last = src.last
	r.finalCounters.Hints = hints
	r.src = nil
	r.worker = nil
	r.sink = nil
	r.mu.Unlock()
	close(r.done)
	st := r.status()
	s.cfg.Logger.Info("replay has ended", "id", r.id, "state", st.State, "packets", st.Packets, "alerts", st.Alerts,
		"committed", st.Committed, "error", err)
}

func (r *replay) status() api.Replay {
	r.mu.Lock()
	defer r.mu.Unlock()
	st := r.finalCounters
	if r.worker != nil {
		st = r.counters()
	}
	st.ID = r.id
	st.Path = r.path
	st.State = r.state
	st.Started = r.started
	st.Ended = r.ended
	_, st.Committed = r.queuedAlerts.Counts()
	if r.err != nil {
		st.Error = r.err.Error()
	}
	return st
}

// counters returns the counters of the job's source, worker and sink. Raised counts the alerts before aggregation, and
// Alerts counts them after it. The caller must hold mu, and the job must not have released its worker yet.
func (r *replay) counters() api.Replay {
	c := r.src.Counters()
	raised, emitted := r.sink.Counts()
	return api.Replay{
		Packets:   c.Frames,
		Bytes:     c.Bytes,
		Flows:     r.worker.pipe.Stats().Flows.Created,
		Raised:    raised,
		Alerts:    emitted,
		Truncated: c.Truncated > 0,
	}
}

func (s *Sensor) findReplay(id string) (*replay, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, j := range s.replays {
		if j.id == id {
			return j, nil
		}
	}
	return nil, api.Problemf(api.CodeNotFound, "", "no replay %q", id)
}

// Wait blocks until a job has ended and no longer waits for its alerts to be committed. It returns the job's status,
// together with ctx's error if ctx ends first.
func (s *Sensor) Wait(ctx context.Context, id string) (api.Replay, error) {
	j, err := s.findReplay(id)
	if err != nil {
		return api.Replay{}, err
	}
	select {
	case <-j.done:
		return j.status(), nil
	case <-ctx.Done():
		return j.status(), fmt.Errorf("wait for replay %s: %w", id, ctx.Err())
	}
}

// Replay returns one job.
func (s *Sensor) Replay(_ context.Context, id string) (api.Replay, error) {
	j, err := s.findReplay(id)
	if err != nil {
		return api.Replay{}, err
	}
	return j.status(), nil
}

// Replays returns the jobs since the start, newest first, at most maxRetainedReplays.
func (s *Sensor) Replays(context.Context) ([]api.Replay, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	list := make([]api.Replay, 0, len(s.replays))
	for _, j := range s.replays {
		list = append(list, j.status())
	}
	return list, nil
}

// ReplayTotals reports the packets of all replays since the start as one source. It returns nil before the first
// replay.
func (s *Sensor) ReplayTotals() []api.CaptureStatus {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.replays) == 0 {
		return nil
	}
	all := api.CaptureStatus{Name: "replays", Kind: "pcap", State: "done", Packets: s.forgottenReplayPackets}
	for _, j := range s.replays {
		st := j.status()
		all.Packets += st.Packets
		if st.State == "running" {
			all.State = st.State
		}
	}
	return []api.CaptureStatus{all}
}

// Cancel stops a job and returns it when it has ended.
func (s *Sensor) Cancel(ctx context.Context, id string) (api.Replay, error) {
	j, err := s.findReplay(id)
	if err != nil {
		return api.Replay{}, err
	}
	j.cancel()
	return s.Wait(ctx, id)
}
