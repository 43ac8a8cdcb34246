package sqltable

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/internal/chinatime"
)

const (
	// A table is read in the order of one increasing column (Config.Column), such as an ID or a timestamp. A row can
	// become visible later than rows with higher values, so each query starts somewhat below the highest value read.
	// Consecutive queries therefore overlap, and the rows that were already read are recognized by their digests.
	maxRowsPerQuery = 5000
	maxSeenRows     = 8192 // row digests that are kept to recognize rows in the overlap
	numberOverlap   = 1000 // size of the overlap for a numeric column; timeOverlap is the same for a time column
	timeOverlap     = time.Minute
	queryTimeout    = time.Minute
)

// position records how far a table has been read. Last is the highest value of the increasing column so far.
type position struct {
	Last watermark `json:"last"`
	Seen []uint64  `json:"seen"` // digests of the newest rows, the oldest first
}

const positionKey = "row" // the key under which the Intake stores the position

// Run implements logs.Input. It polls the table, and saves the read position (Intake.Keep) only after the new rows have
// been committed.
func (c *Config) Run(ctx context.Context, in logs.Intake) error {
	sender := in.Sender(c.Table, netip.Addr{})
	db, err := c.open()
	if err != nil {
		return fmt.Errorf("open %s: %w", c.Address, err)
	}
	defer func() { _ = db.Close() }() // the database was only read
	db.SetMaxOpenConns(1)
	var p position
	text, err := in.Position(positionKey)
	if err == nil && text != nil {
		err = json.Unmarshal(text, &p)
	}
	if err != nil {
		return fmt.Errorf("load the table's read position: %w", err)
	}
	// Releases up to 0.5.0 saved MySQL's position in the input's zone.
	if c.Driver == MySQL {
		p.Last.Time = replaceZone(p.Last.Time, time.UTC)
	}
	pingCtx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	if err := db.PingContext(pingCtx); err != nil && ctx.Err() == nil {
		return fmt.Errorf("cannot reach %s: %w", c.Address, err)
	}
	if c.Driver == ODBC {
		c, err = c.detectDialect(pingCtx, db)
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return err
		}
	}
	// With logs.Wait, writes block instead of dropping events while the event store is backlogged.
	out := in.Open(logs.Wait)
	for {
		rows, newRows, err := c.pollOnce(ctx, db, &p, sender, out)
		if ctx.Err() != nil {
			return nil
		}
		if err == nil && newRows > 0 {
			err = commitAndSavePosition(ctx, in, out, &p)
		}
		if err != nil {
			return err
		}
		// A full result means that more rows may be waiting, so poll again at once. If none of them was new, the
		// overlap fills the whole query and reading can never advance.
		if rows == maxRowsPerQuery {
			if newRows == 0 {
				return fmt.Errorf("more than %d rows of %s have nearly the same %s: choose a column that grows faster",
					maxRowsPerQuery, c.Table, c.Column)
			}
			continue
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(c.Every):
		}
	}
}

// commitAndSavePosition commits the rows that were written to out, and then saves the position that follows them.
func commitAndSavePosition(ctx context.Context, in logs.Intake, out logs.Out, p *position) error {
	if err := out.Commit(ctx); err != nil {
		return err
	}
	text, err := json.Marshal(p)
	if err != nil {
		return err
	}
	return in.Keep(positionKey, text)
}

// pollOnce reads the next rows, and returns how many there were and how many of them were new.
func (c *Config) pollOnce(
	ctx context.Context, db *sql.DB, p *position, sender *logs.Sender, out logs.Out,
) (rows, newRows int, err error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	var args []any
	if p.Last.isSet() {
		args = append(args, p.Last.lowerBound())
	}
	table, err := c.readLayout(ctx, db)
	if err != nil {
		return 0, 0, fmt.Errorf("read %s: %w", c.Table, err)
	}
	result, err := db.QueryContext(ctx, c.selectQuery(p.Last, table.zoneHints), args...)
	if err != nil {
		return 0, 0, fmt.Errorf("read %s: %w", c.Table, err)
	}
	defer func() { _ = result.Close() }() // result.Err reports the same error
	columnIndex := slices.IndexFunc(table.names, func(name string) bool { return strings.EqualFold(name, c.Column) })
	if columnIndex < 0 {
		return 0, 0, errors.New("the rows lack the column " + c.Column)
	}
	seen := make(map[uint64]bool, len(p.Seen))
	for _, d := range p.Seen {
		seen[d] = true
	}
	zone := cmp.Or(sender.Zone, chinatime.Zone())
	scanned := make([]any, len(table.names)+len(table.zoneHints))
	scanTargets := make([]any, len(scanned))
	for i := range scanTargets {
		scanTargets[i] = &scanned[i]
	}
	values := scanned[:len(table.names)]
	for result.Next() {
		if err := result.Scan(scanTargets...); err != nil {
			return rows, newRows, fmt.Errorf("read a row of %s: %w", c.Table, err)
		}
		rows++
		d := digestRow(table.names, mapTimes(values, time.Time.UTC))
		if seen[d] || seen[c.digestAsReleased(table.names, values, zone)] {
			continue
		}
		resolved := table.resolveTimes(scanned, zone)
		if err := out.Event(sender, func(e *event.Event) error {
			if at, ok := findEventTime(resolved, columnIndex, zone); ok {
				e.Time = at.UnixNano()
			}
			fillRow(e, table.names, resolved)
			return nil
		}); err != nil {
			return rows, newRows, err
		}
		newRows++
		seen[d] = true
		p.Seen = append(p.Seen, d)
		p.Last.advance(values[columnIndex])
	}
	p.Seen = p.Seen[max(0, len(p.Seen)-maxSeenRows):]
	if err := result.Err(); err != nil {
		return rows, newRows, fmt.Errorf("read %s: %w", c.Table, err)
	}
	return rows, newRows, nil
}

// digestAsReleased returns the digest that releases up to 0.5.0 may have saved for a row. It depends on the zone.
func (c *Config) digestAsReleased(names []string, values []any, zone *time.Location) uint64 {
	if c.Driver == MySQL {
		values = mapTimes(values, func(at time.Time) time.Time { return replaceZone(at, zone) })
	}
	return digestRow(names, values)
}
