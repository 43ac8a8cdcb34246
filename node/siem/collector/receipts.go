package collector

import (
	"context"
	"strconv"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

// History reads back the events that the Journal has accepted.
type History interface {
	// Next returns the sequence number that the next event will get.
	Next() uint64
	// Since calls visit for the events from that sequence number on.
	Since(first uint64, visit func(*event.Event)) error
}

// TagField is the event field that holds a line's tag, in base 36. A tag is a number that a file input derives from the
// line's position and content. After a crash, the input reads the tags back to learn which of its lines were stored
// after its last saved position, so that it does not store them twice.
const TagField = "fengsui.receipt"

func addTag(e *event.Event, from *logs.Sender) {
	if tag := from.Tag(); tag != 0 {
		var b [13]byte // a uint64 has at most 13 digits in base 36
		e.Bytes(e.Name(TagField), strconv.AppendUint(b[:0], tag, 36))
	}
}

// receipts implements logs.Receipts for one input. It lets the input read back the tags of its stored lines.
type receipts struct{ in *input }

func (in *input) withReceipts(ctx context.Context) context.Context {
	if in.collector.cfg.History == nil {
		return ctx
	}
	return logs.WithReceipts(ctx, receipts{in})
}

// ListLastTags implements logs.RestoredReceipts.
func (r receipts) ListLastTags(ctx context.Context) (map[string][]uint64, error) {
	list := r.in.collector.cfg.ListLastTags
	if list == nil {
		return nil, nil
	}
	tags := map[string][]uint64{}
	err := list(ctx, r.in.Name, func(sender, text string) {
		if tag, err := strconv.ParseUint(text, 36, 64); err == nil {
			tags[sender] = append(tags[sender], tag)
		}
	})
	return tags, err
}

// Next implements logs.Receipts.
func (r receipts) Next() uint64 { return r.in.collector.cfg.History.Next() }

// Since implements logs.Receipts. It returns the tags of this input's events whose sequence number is first or higher.
func (r receipts) Since(first uint64) (tags []uint64, err error) {
	c := r.in.collector
	if err := c.flushBatches(); err != nil { // flush batches of any age: a failed input may have left lines in one
		return nil, err
	}
	err = c.cfg.History.Since(first, func(e *event.Event) {
		if e.Text(event.Collector) != r.in.Name {
			return
		}
		fields := e.Fields()
		for i := len(fields) - 1; i >= 0; i-- {
			if e.NameOf(&fields[i]) == TagField {
				if tag, err := strconv.ParseUint(string(e.Raw(&fields[i])), 36, 64); err == nil {
					tags = append(tags, tag)
				}
				return
			}
		}
	})
	if err != nil {
		return nil, err
	}
	return tags, c.cfg.Journal.Commit(c.ctx) // the input will skip these lines, so they must be on disk
}
