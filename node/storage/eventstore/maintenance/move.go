package maintenance

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/durable"
	"fengsui/internal/timeutil"
	"fengsui/node/storage/victorialogs"
)

// Sizes of the units in which events are moved.
const (
	chunkRows  = 200_000 // rows between two checkpoints
	batchRows  = 2000
	batchBytes = 1 << 20
)

// Move copies the events of one node's local store to a cluster, oldest first. It saves checkpoints on disk. After an
// interruption it resumes from the last one, and asks the cluster which events of the unfinished chunk it already has,
// so that none is duplicated.
type Move struct {
	Dir       string // directory of the checkpoint file
	Node      string // identifies the node, as site/node
	From      *victorialogs.Store
	To        *victorialogs.Store
	OnDayDone func(class string, day time.Time, rows uint64) // called when a day is done
}

// moveCheckpoint records the time up to which each class has been moved.
type moveCheckpoint struct {
	Done map[string]time.Time `json:"done"`
}

const checkpointFile = "move.json"

// moveFilter returns the query that selects the events of a class to move. It excludes the alerts that come from the
// ledger (the site's Raft state). The node itself copies those from the ledger to whichever store it uses.
func moveFilter(class event.Class) string {
	if class == event.ClassAlert {
		return `{event.dataset!="alert"}`
	}
	return "*"
}

// Run moves all events, or resumes an interrupted move. days lists the stored days of a class.
func (m *Move) Run(
	ctx context.Context, classNames map[event.Class]string, days func(class string) ([]string, error),
) (rows uint64, err error) {
	checkpoint := moveCheckpoint{Done: map[string]time.Time{}}
	text, err := os.ReadFile(filepath.Join(m.Dir, checkpointFile))
	if err == nil {
		err = json.Unmarshal(text, &checkpoint)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return 0, fmt.Errorf("read the event migration progress: %w", err)
	}
	for class := event.ClassTraffic; class <= event.ClassAlert; class++ {
		className := classNames[class]
		// A checkpoint shows that an earlier run has worked on this class. That run may have been interrupted inside
		// the next chunk, so that chunk must be deduplicated.
		_, dedupe := checkpoint.Done[className]
		if !dedupe {
			// The first chunk can be interrupted too, so it needs a checkpoint before it.
			if err := m.saveCheckpoint(&checkpoint, className, time.Time{}); err != nil {
				return rows, fmt.Errorf("save the event migration progress: %w", err)
			}
		}
		storedDays, err := days(className)
		if err != nil {
			return rows, err
		}
		for _, day := range storedDays {
			dayStart, err := time.Parse(dayLayout, day)
			if err != nil {
				return rows, err
			}
			n, err := m.moveDay(ctx, class, className, dayStart, &checkpoint, &dedupe)
			rows += n
			if err != nil {
				return rows, fmt.Errorf("move the %s of %s: %w", className, dayStart.Format(time.DateOnly), err)
			}
			if m.OnDayDone != nil {
				m.OnDayDone(className, dayStart, n)
			}
		}
	}
	return rows, nil
}

// moveDay moves one day in chunks of whole minutes, each with about chunkRows rows, and saves a checkpoint after each.
// If *dedupe is true, an earlier run may have moved part of the next chunk. moveDay deduplicates that chunk, and then
// clears *dedupe for all later chunks and days.
func (m *Move) moveDay(
	ctx context.Context, class event.Class, className string, day time.Time, checkpoint *moveCheckpoint, dedupe *bool,
) (rows uint64, err error) {
	begin, end := day, day.Add(24*time.Hour)
	begin = timeutil.Later(begin, checkpoint.Done[className])
	if !begin.Before(end) {
		return 0, nil
	}
	minutes, err := m.From.Histogram(ctx, class, victorialogs.Query{Query: moveFilter(class), Start: begin, End: end},
		time.Minute, 0 /* offset */)
	if err != nil {
		return 0, err
	}
	var count uint64 // rows in the current chunk
	for i, minute := range minutes {
		count += minute.Count
		isLast := i == len(minutes)-1
		if !isLast && count < chunkRows {
			continue
		}
		chunkEnd := minute.At.Add(time.Minute)
		if isLast {
			chunkEnd = end
		}
		n, err := m.moveChunk(ctx, class, begin, chunkEnd, *dedupe)
		rows += n
		if err != nil {
			return rows, err
		}
		*dedupe = false
		begin = chunkEnd
		count = 0
		if err := m.saveCheckpoint(checkpoint, className, chunkEnd); err != nil {
			return rows, err
		}
	}
	return rows, m.saveCheckpoint(checkpoint, className, end)
}

// saveCheckpoint records that the class has been moved up to the time done.
func (m *Move) saveCheckpoint(checkpoint *moveCheckpoint, className string, done time.Time) error {
	checkpoint.Done[className] = done
	text, err := json.Marshal(checkpoint)
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(m.Dir, checkpointFile), text, 0o600)
}

// moveChunk moves the events between from and to. With dedupe, it skips those that the cluster already has.
func (m *Move) moveChunk(
	ctx context.Context, class event.Class, from, to time.Time, dedupe bool,
) (rows uint64, err error) {
	// Leave out the stream columns, which VictoriaLogs adds to every result.
	q := victorialogs.Query{Query: moveFilter(class) + " | delete _stream, _stream_id", Start: from, End: to}
	inCluster := map[uint64]bool{}
	sequenceOf := func(r victorialogs.Row) uint64 {
		n, _ := strconv.ParseUint(r.Get("event.sequence"), 10, 64)
		return n
	}
	if dedupe {
		// Collect the sequence numbers of this node's events that the cluster has. The query sees neither what
		// the interrupted run has left in its outboxes, nor recent inserts, until they are drained and flushed.
		if err := m.To.Drain(ctx); err != nil {
			return 0, err
		}
		if err := m.To.Flush(ctx, class); err != nil {
			return 0, err
		}
		targetQuery := q
		targetQuery.Query = fmt.Sprintf("{%s=%q} | fields event.sequence", event.Node, m.Node)
		if err := m.To.Query(ctx, class, targetQuery, func(r victorialogs.Row) error {
			inCluster[sequenceOf(r)] = true
			return nil
		}); err != nil {
			return 0, err
		}
	}
	batch := rowBatch{to: m.To, class: class}
	err = m.From.Query(ctx, class, q, func(r victorialogs.Row) error {
		if inCluster[sequenceOf(r)] {
			return nil
		}
		return batch.add(ctx, r)
	})
	if err == nil {
		err = batch.send(ctx)
	}
	return batch.sentRows, err
}

// rowBatch copies rows to a store, many at a time.
type rowBatch struct {
	to       *victorialogs.Store
	class    event.Class
	rows     []victorialogs.Row
	bytes    int
	sentRows uint64
}

func (b *rowBatch) add(ctx context.Context, r victorialogs.Row) error {
	b.rows = append(b.rows, r)
	for _, v := range r {
		b.bytes += len(v.Name) + len(v.Text)
	}
	if len(b.rows) >= batchRows || b.bytes >= batchBytes {
		return b.send(ctx)
	}
	return nil
}

func (b *rowBatch) send(ctx context.Context) error {
	err := b.to.Copy(ctx, b.class, b.rows)
	b.sentRows += uint64(len(b.rows))
	b.rows = b.rows[:0]
	b.bytes = 0
	return err
}
