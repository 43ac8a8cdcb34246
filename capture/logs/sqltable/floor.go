package sqltable

import (
	"cmp"
	"slices"
	"time"
)

const (
	defaultLate = time.Minute
	maxLate     = 7 * 24 * time.Hour

	// These limit the overlap unless Config.LateRows is set. The rows of one key are never divided.
	defaultLateRows = 1_000_000
	growingLateRows = 100_000 // for numbers in a backlog, and for text that is known to grow
	minLateRows     = 1000
	maxLateRows     = 5_000_000

	// numberOverlap is how far the floor stays behind the highest number, however old that is.
	numberOverlap = 1000
	// Text is known to grow once so many new rows in succession have sorted into the last hundredth of the overlap.
	minRowsAtEnd = 20
)

// plannedFloor is a floor that takes effect at a given time.
type plannedFloor struct {
	floor key
	due   time.Time
}

func (c *Config) getLate() time.Duration { return cmp.Or(c.Late, defaultLate) }

// raiseFloor moves the floor to one of a pass's keys. Only a time tells how old its row is, so at the end of the table
// the floor follows other keys only after Config.Late. Until then, a transaction may still commit lower keys.
func (r *reader) raiseFloor(p *pass, isAtEnd bool) error {
	r.watchGrowth(p)
	floor := p.findFloor(isAtEnd)
	_, isTime := floor.parseTime()
	switch {
	case !floor.isSet():
	case isTime || !isAtEnd:
		r.nextFloors = []plannedFloor{{floor, p.now}}
	default:
		ended := p.now.Add(time.Since(p.began))
		r.nextFloors = append(r.nextFloors, plannedFloor{floor, ended.Add(r.config.getLate())})
	}
	rowsLeftBehind := -1
	for len(r.nextFloors) > 0 && !r.nextFloors[0].due.After(p.now) {
		// A floor that was planned after rows were deleted may lie below the present one.
		rowsLeftBehind = max(rowsLeftBehind, slices.Index(p.keys, r.nextFloors[0].floor))
		r.nextFloors = r.nextFloors[1:]
	}
	if rowsLeftBehind < 0 {
		return nil
	}
	if err := r.rememberRows(p, rowsLeftBehind); err != nil {
		r.position.History = history{} // it no longer ends at the floor
		return err
	}
	r.position.Floor = p.keys[rowsLeftBehind]
	r.position.RowsBelow += int64(rowsLeftBehind)
	return nil
}

// watchGrowth notes where a pass has found its new rows. Random keys, such as UUIDs and digests, have them anywhere.
func (r *reader) watchGrowth(p *pass) {
	switch {
	case p.newKeys == 0:
	case p.firstNew > 0 && p.firstNew >= (len(p.keys)-p.newKeys)*99/100:
		r.position.RowsAtEnd = min(r.position.RowsAtEnd+p.newKeys, minRowsAtEnd)
	default:
		r.position.RowsAtEnd = 0
	}
	// The older rows of a table come in the order of their keys, whether or not these grow.
	if !r.position.HasReachedEnd {
		r.position.RowsAtEnd = 0
	}
}

// findFloor returns the last of the pass's keys that lies a whole overlap before the newest, or the zero key.
func (p *pass) findFloor(isAtEnd bool) key {
	if len(p.keys) == 0 {
		return key{}
	}
	last := p.keys[p.newest]
	_, isTime := last.parseTime()
	_, isNumber := last.parseNumber()
	maxRows := defaultLateRows
	if isNumber && !isAtEnd || !isNumber && !isTime && p.position.RowsAtEnd >= minRowsAtEnd {
		maxRows = growingLateRows
	}
	maxRows = cmp.Or(p.config.LateRows, maxRows)
	// In a backlog, the floor cannot wait for open transactions, so it keeps all its distance.
	isMeasured := isTime || isNumber && isAtEnd
	for i, k := range slices.Backward(p.keys) {
		if len(p.keys)-i > maxRows {
			return k
		}
		if !isMeasured {
			continue
		}
		if lead, ok := last.measureLead(k, p.config.getLate()); ok && lead >= 1 {
			return k
		}
	}
	return key{}
}
