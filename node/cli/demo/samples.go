package demo

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"fengsui/node/api"
)

// samples fills the pages of the province's console that the day's traffic and cases leave empty. Everything goes through the API, and
// whatever is scanned, visited or ordered about is a server of the demo on loopback.
type samples struct {
	lab         *Lab
	top, county *Node
	closed      string // number of the county's closed incident

	life    context.Context // of the servers and agents, which outlast the filling
	running *sync.WaitGroup
}

// samplesAtOnce leaves the machine to the visitor: most of the filling is waiting.
const samplesAtOnce = 4

// startSamples fills the pages in the background, and tells the outcome once. A part that fails leaves the others and the demo running.
func (s *story) startSamples(life context.Context) <-chan error {
	done := make(chan error, 1)
	if s.o.Bare {
		return done
	}
	x := &samples{lab: s.lab, top: s.lab.Site(province)[0], county: s.lab.Site(county)[0], closed: s.closedIncident, life: life, running: &s.wg}
	s.wg.Go(func() {
		ctx, cancel := context.WithTimeout(life, stepBudget)
		defer cancel()
		done <- x.fill(ctx)
	})
	return done
}

func (x *samples) fill(ctx context.Context) error {
	parts := []step{
		{"province", x.province},
		{"websites", x.websites},
		{"honeypots", x.honeypots},
		{"hosts", x.hosts},
		{"data", x.data},
		{"files", x.files},
		{"intelligence", x.intelligence},
		{"response", x.response},
		{"scan", x.scan},
		{"rules", x.rules},
		{"risks", x.risks},
		{"registers", x.registers},
		{"triage", x.triage},
	}
	errs := make([]error, len(parts))
	var g errgroup.Group
	g.SetLimit(samplesAtOnce)
	for i, part := range parts {
		g.Go(func() error {
			if err := part.run(ctx); err != nil {
				errs[i] = fmt.Errorf("%s: %w", part.name, err)
			}
			return nil
		})
	}
	_ = g.Wait()                                            // the errors are in errs
	return errors.Join(errors.Join(errs...), x.report(ctx)) // last, so that it counts the rest
}

func (s *story) tellSamples(err error) {
	switch {
	case s.o.JSON && err != nil:
		s.out.object(map[string]any{"step": "samples", "error": err.Error()})
	case s.o.JSON:
		s.out.object(map[string]any{"step": "samples"})
	case err != nil:
		s.out.note("Some pages lack their sample data: %v", err)
	}
}

// listen serves on a free port of loopback until the demo ends, and returns the address.
func (x *samples) listen(h http.Handler) (string, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", fmt.Errorf("start a server on loopback: %w", err)
	}
	server := &http.Server{Handler: h, ReadHeaderTimeout: 5 * time.Second}
	context.AfterFunc(x.life, func() { _ = server.Close() })
	x.running.Go(func() { _ = server.Serve(l) }) // ends with Close
	return l.Addr().String(), nil
}

// replay lets a node see a capture at the times that it has.
func (x *samples) replay(ctx context.Context, n *Node, name string, pcap []byte) error {
	path := filepath.Join(x.lab.Dir, name+".pcap")
	if err := os.WriteFile(path, pcap, 0o600); err != nil {
		return fmt.Errorf("write the capture: %w", err)
	}
	_, err := n.replay(ctx, api.ReplayRequest{Path: path, OwnTime: true})
	return err
}

// failure keeps only the error of a call.
func failure[T any](_ T, err error) error { return err }
