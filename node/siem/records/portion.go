package records

import (
	"context"
	"errors"
	"slices"
	"time"

	"fengsui/cascade/journal"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
)

// Portion describes the alerts that one call of [Reader.ReadPortion] has read.
type Portion struct {
	Next     Position
	IsLast   bool      // the journals have no more in that direction
	Received time.Time // when the batch that was read last had arrived; zero if none was read
	Losses   []Loss
}

// Loss is a time in which alerts arrived that have expired, were discarded or cannot be read.
type Loss struct {
	Site identity.Site `json:"site,omitempty"` // empty if the alerts may be of any site
	From time.Time     `json:"from"`
	To   time.Time     `json:"to"`
}

// ReadPortion yields whole batches from a position on, or backward from it, until it has read limit alerts. Unlike the
// other readers, it accounts for every position that it passes without reading it.
func (r *Reader) ReadPortion(
	ctx context.Context, from Position, backward bool, limit int, yield func(*api.Alert),
) (Portion, error) {
	p := &portionReader{reader: r, backward: backward, Portion: Portion{Next: from}}
	w := r.walk(cursor(from), backward)
	w.onGap = p.passGap
	for limit > 0 && p.err == nil {
		state, e, err := w.next(ctx)
		if err != nil {
			return Portion{}, err
		}
		if e == nil {
			p.skipToEnd(w.cursor())
			break
		}
		state.advancePast(e, backward)
		p.readBatch(e, yield)
		limit -= e.Records
	}
	return p.Portion, p.err
}

type portionReader struct {
	Portion
	reader   *Reader
	backward bool
	err      error
}

func (p *portionReader) readBatch(e *journal.Entry, yield func(*api.Alert)) {
	p.passEntry(e)
	p.Received = e.ReceivedTime()
	batch, err := p.reader.cfg.Codec.Records(e, p.reader.cfg.Sealer)
	if err != nil {
		p.Losses = append(p.Losses, Loss{Site: e.Origin, From: e.IngestTime(), To: e.IngestTime()})
		return
	}
	for i := range batch {
		if decoded := p.reader.decodeMatching(matcher{}, e, &batch[i]); decoded != nil {
			yield(new(apiAlert(decoded, e, e.First+uint64(i), &batch[i])))
		}
	}
}

func (p *portionReader) passGap(e *journal.Entry) {
	p.passEntry(e)
	// This site's own gaps tell the parent of records that had their place earlier in this journal.
	if e.Gap.By != p.reader.cfg.Site {
		at := time.Unix(0, e.Gap.At)
		p.Losses = append(p.Losses, Loss{Site: e.Origin, From: at, To: at})
	}
}

func (p *portionReader) passEntry(e *journal.Entry) {
	index := slices.Index(alertClasses[:], e.Class)
	near, far := e.Position, e.Position+uint64(e.Records)
	if p.backward {
		near, far = far, near
	}
	p.skipTo(index, near)
	p.Next[index] = far
}

func (p *portionReader) skipToEnd(end cursor) {
	if p.backward {
		end = cursor{1, 1}
	}
	for index, position := range end {
		p.skipTo(index, position)
	}
	p.IsLast = true
}

// skipTo moves to a position of one journal, and records the runs on the way as lost.
func (p *portionReader) skipTo(index int, position uint64) {
	first, end := p.Next[index], position
	if p.backward {
		first, end = end, first
	}
	if first >= end {
		return
	}
	p.Next[index] = position
	runs, err := p.reader.listRuns(alertClasses[index])
	for _, run := range runs {
		if run.First < end && run.End() > first {
			p.Losses = append(p.Losses, Loss{From: time.Unix(0, run.Opened), To: time.Unix(0, run.Newest)})
		}
	}
	p.err = errors.Join(p.err, err)
}
