package integration

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"sync"
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/deploy/workload"
	"fengsui/node/api"
	"fengsui/node/storage/ingest"
	"fengsui/node/storage/schema"
)

// TestHeat is Fengsui's part in `make bench NAME=peers`: whole nodes as they are shipped, without event stores. Without a
// heat it runs a very short one.
func TestHeat(t *testing.T) {
	t.Parallel()
	heat := workload.RunConfig{Hops: 1, Cut: true, Time: 20 * time.Millisecond}
	if text := os.Getenv(workload.ConfigEnv); text != "" {
		if err := json.Unmarshal([]byte(text), &heat); err != nil {
			t.Fatal(err)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	w := newWorld(t)
	contest := w.chainHeat
	if heat.Hops == 0 {
		contest = w.clusterHeat
	}
	figures, err := contest(ctx, heat)
	if err = errors.Join(err, json.NewEncoder(os.Stdout).Encode(figures)); err != nil {
		t.Fatal(err)
	}
}

// shipped runs the node with nothing changed for tests.
func (n *testNode) shipped() *Node {
	running := sure(run(n.cfg))
	n.w.t.Cleanup(func() { _ = running.Stop() })
	return running
}

func (n *Node) putRecord(ctx context.Context, class wire.Class, data []byte, job *ingest.Job) error {
	r := journal.Record{
		ID:    n.Intake.NewID(),
		At:    time.Now().UnixNano(),
		Type:  "course",
		Parts: []journal.Part{{Tag: journal.TagEvent, Data: data}},
	}
	return n.Intake.Put(ctx, ingest.Record{Class: class, Record: r}, job)
}

func (w *world) chainHeat(ctx context.Context, heat workload.RunConfig) (workload.Results, error) {
	var chain workload.Chain
	sites := []string{"440000", "440100", "440106"}[2-heat.Hops:]
	above := w.add(sites[0], "n1", "")
	top := above.shipped()
	var county *Node
	for _, site := range sites[1:] {
		var via []string
		if heat.Cut {
			line := w.relay(above.cfg.Listen)
			via, chain.Cut, chain.Restore = line.Fronts(), line.Cut, line.Heal
		}
		above = w.add(site, "n1", above.invite(api.InviteRequest{Purpose: "site", Site: site, Approve: true}), via...)
		county = above.shipped()
	}
	var job ingest.Job
	chain.Send = func(record []byte, urgent bool) error {
		if urgent {
			return county.putRecord(ctx, wire.ClassAlarm, record, &job)
		}
		return county.putRecord(ctx, wire.ClassAlert, record, &job)
	}
	var watch workload.Stopwatch
	var receivers sync.WaitGroup
	defer receivers.Wait()
	reading, stop := context.WithCancel(ctx)
	defer stop()
	for _, class := range []wire.Class{wire.ClassAlert, wire.ClassAlarm} {
		receivers.Go(func() {
			if err := top.receive(reading, class, watch.Arrive); err != nil {
				w.t.Error(err)
				stop()
			}
		})
	}
	return watch.Run(reading, heat, chain)
}

// receive unseals and unpacks every record of a class that the ledger commits.
func (n *Node) receive(ctx context.Context, class wire.Class, arrive func([]byte)) error {
	for from := uint64(1); ctx.Err() == nil; {
		changed := n.records.Reader.Watch()
		var page *journal.Page
		err := n.Table(schema.TableJournal).View(func(b *bbolt.Bucket) (err error) {
			page, err = journal.Read(b, class, from, 4<<20)
			return err
		})
		if err != nil || page.Away != nil {
			return errors.Join(errors.New("the receiver has lost its place"), err)
		}
		for _, e := range page.Entries {
			for _, r := range sure(n.Codec.Records(e, n.Cred.Sealer)) {
				arrive(r.Payload())
			}
		}
		if from = page.Next; page.End {
			select {
			case <-ctx.Done():
			case <-changed:
			}
		}
	}
	return nil
}

func (w *world) clusterHeat(ctx context.Context, heat workload.RunConfig) (workload.Results, error) {
	first := w.add("440000", "n1", "")
	leader := first.shipped()
	for _, name := range []string{"n2", "n3"} {
		n := w.add("440000", name, first.invite(api.InviteRequest{Purpose: "node", Name: name})).shipped()
		w.until(name+" to vote", func() error { return sameText(n.mesh.IsMember(), "true", nil) })
	}
	return new(workload.Stopwatch).Commit(heat, func(_ int, record []byte) error {
		var job ingest.Job
		err := errors.Join(leader.putRecord(ctx, wire.ClassAlert, record, &job), job.Wait(ctx))
		if _, committed := job.Counts(); committed != 1 {
			return errors.Join(errors.New("a record was not committed"), err)
		}
		return err
	})
}
