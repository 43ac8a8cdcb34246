package sensor

import (
	"context"
	"slices"
	"time"

	"fengsui/federation/task"
)

// runState holds the context and wait group with which sources are started while Run is running. A source supplies
// packets, and is either a network interface or a capture file.
type runState struct {
	ctx         context.Context
	supervisors *task.Group
}

// openTimeout is how long Add waits for a source to open or to fail.
const openTimeout = 10 * time.Second

func newSupervisedSource(source Source) *supervisedSource {
	return &supervisedSource{Source: source, state: "starting", firstOpen: make(chan error, 1)}
}

// markRunning ends the state "starting". It leaves any other state, such as that of an interface without a link.
func (s *supervisedSource) markRunning() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.state == "starting" {
		s.state = "running"
	}
}

// reportOpened passes the result of an attempt to open the source to Add, which waits for the first one. It never
// blocks, and drops the result if an earlier one is still unread.
func (s *supervisedSource) reportOpened(err error) {
	select {
	case s.firstOpen <- err:
	default:
	}
}

// currentSources returns the current sources. The slice is replaced rather than modified, so the caller needs no lock
// to read it.
func (s *Sensor) currentSources() []*supervisedSource {
	s.sourcesMu.Lock()
	defer s.sourcesMu.Unlock()
	return s.sources
}

func (s *Sensor) findSource(name string) *supervisedSource {
	list := s.currentSources()
	if i := slices.IndexFunc(list, func(src *supervisedSource) bool { return src.Name == name }); i >= 0 {
		return list[i]
	}
	return nil
}

// setRunning starts all sources or, if r is nil, prevents any more from starting.
func (s *Sensor) setRunning(r *runState) {
	s.sourcesMu.Lock()
	defer s.sourcesMu.Unlock()
	s.running = r
	for _, src := range s.sources {
		s.start(src)
	}
}

// start starts a source if the sensor is running, and reports whether it did. The caller holds sourcesMu.
func (s *Sensor) start(src *supervisedSource) bool {
	if s.running == nil {
		return false
	}
	ctx, cancel := context.WithCancel(s.running.ctx)
	ended := make(chan struct{})
	src.cancel = cancel
	src.ended = ended
	s.running.supervisors.Go(func() {
		defer close(ended)
		defer cancel()
		s.supervise(ctx, src)
	})
	return true
}

// stop stops a source and waits until its flows have ended and their alerts are emitted.
func (s *Sensor) stop(src *supervisedSource) {
	s.sourcesMu.Lock()
	cancel, ended := src.cancel, src.ended
	s.sourcesMu.Unlock()
	if cancel != nil {
		cancel()
		<-ended
	}
}

// Add adds a source. If the sensor is running, Add also starts the source and returns the result of the first attempt
// to open it, or nil if that takes longer than openTimeout. A network interface that fails to open stays in the list,
// and is tried again in the background.
//
// Add, Remove and KeepEvidence must not be called concurrently.
func (s *Sensor) Add(ctx context.Context, source Source) error {
	src := newSupervisedSource(source)
	s.sourcesMu.Lock()
	s.sources = append(slices.Clip(s.sources), src)
	started := s.start(src)
	s.sourcesMu.Unlock()
	if !started {
		return nil
	}
	select {
	case err := <-src.firstOpen:
		return err
	case <-time.After(openTimeout):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Remove stops and removes the source that has these settings.
func (s *Sensor) Remove(source Source) {
	list := s.currentSources()
	i := slices.IndexFunc(list, func(src *supervisedSource) bool { return src.Source == source })
	if i < 0 {
		return
	}
	s.stop(list[i])
	s.sourcesMu.Lock()
	defer s.sourcesMu.Unlock()
	s.sources = slices.Delete(slices.Clone(list), i, i+1)
}

// KeepEvidence sets whether the packets behind alerts are stored. Interfaces are reopened to apply the change. Files
// that are being read keep their setting.
func (s *Sensor) KeepEvidence(on bool) {
	// Packets cannot be stored without an evidence store.
	on = on && s.cfg.Evidence != nil
	if s.recording.Swap(on) == on {
		return
	}
	for _, src := range s.currentSources() {
		if src.Interface != "" {
			s.stop(src)
			s.sourcesMu.Lock()
			s.start(src)
			s.sourcesMu.Unlock()
		}
	}
}
