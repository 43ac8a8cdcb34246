package sqltable

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"time"

	"fengsui/capture/logs"
	"fengsui/internal/chinatime"
)

const (
	maxRowsPerQuery = 5000   // unless more rows have the same key
	backlogRows     = 20_000 // a pass may end after this many new rows

	queryTimeout = time.Minute
	stopTimeout  = 5 * time.Second
	// An idle input saves its position this often, so that a restart has little of the journal to search.
	idleSaveInterval = 10 * time.Minute
)

// reader holds the state of a running input.
type reader struct {
	config    *Config
	db        *sql.DB
	in        logs.Intake
	out       logs.Out
	sender    *logs.Sender
	receipts  logs.Receipts // may be nil
	zone      *time.Location
	reportGap logs.GapReporter

	position    position
	hasChanges  bool // since the position was saved
	unsavedRows int
	savedAt     time.Time
	nextFloors  []plannedFloor // the earliest first
	nextCount   time.Time      // when the rows below the floor are counted again
}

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
	r := &reader{
		config: c, db: db, in: in, sender: sender, receipts: logs.ReceiptsOf(ctx),
		zone: cmp.Or(sender.Zone, chinatime.Zone()), reportGap: logs.GapReporterOf(ctx),
	}
	if err = r.connect(ctx); err == nil {
		// With logs.Wait, writes block instead of dropping events while the event store is backlogged.
		r.out = in.Open(logs.Wait)
		err = r.poll(ctx)
		// The rows of a query that broke off are stored too, so the position must include them.
		stopCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), stopTimeout)
		defer cancel()
		err = errors.Join(err, r.saveChanges(stopCtx))
	}
	if ctx.Err() != nil {
		return nil
	}
	return err
}

// connect reaches the database, and loads the position.
func (r *reader) connect(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	if err := r.db.PingContext(ctx); err != nil {
		return fmt.Errorf("cannot reach %s: %w", r.config.Address, err)
	}
	if r.config.Driver == ODBC {
		if r.config, err = r.config.detectDialect(ctx, r.db); err != nil {
			return err
		}
	}
	table, err := r.describeTable(ctx)
	if err != nil {
		return err
	}
	if r.config.Driver == SQLite && r.sender.Zone == nil {
		isUTC, err := r.config.isStampedInUTC(ctx, r.db)
		if err != nil {
			return fmt.Errorf("read %s: %w", r.config.Table, err)
		}
		if isUTC {
			r.zone = time.UTC
		}
	}
	if err := r.loadPosition(table); err != nil {
		return fmt.Errorf("load the table's read position: %w", err)
	}
	return nil
}

func (r *reader) describeTable(ctx context.Context) (layout, error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	table, err := r.config.readLayout(ctx, r.db)
	if err != nil {
		return table, fmt.Errorf("read %s: %w", r.config.Table, err)
	}
	if table.keyColumn < 0 {
		return table, fmt.Errorf("the rows lack the column %s", r.config.Column)
	}
	return table, nil
}

// loadPosition reads the saved position, and adds the rows that were stored after it but before a crash.
func (r *reader) loadPosition(table layout) error {
	text, err := r.in.Position(positionKey)
	if err != nil {
		return err
	}
	r.position, err = r.config.parsePosition(text, table.types[table.keyColumn])
	if err != nil || r.receipts == nil || r.position.Journal == 0 {
		return err
	}
	stored, err := r.receipts.Since(r.position.Journal)
	if err != nil {
		r.in.Log().Warn("the rows of the last read may be stored twice", "table", r.config.Table, "error", err)
	}
	for _, id := range stored {
		r.position.Rows[id] = true
	}
	return nil
}

// poll makes passes until one fails or ctx ends.
func (r *reader) poll(ctx context.Context) error {
	for {
		if r.receipts != nil && time.Since(r.savedAt) > idleSaveInterval {
			r.hasChanges = true
			if err := r.saveChanges(ctx); err != nil {
				return err
			}
		}
		isAtEnd, err := r.makePass(ctx, time.Now())
		if err != nil {
			return err
		}
		if !isAtEnd {
			continue
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(r.config.Every):
		}
	}
}

// makePass stores the new rows, and moves the position on.
func (r *reader) makePass(ctx context.Context, now time.Time) (isAtEnd bool, _ error) {
	table, err := r.describeTable(ctx)
	if err != nil {
		return false, err
	}
	p := &pass{reader: r, table: table, now: now, began: time.Now(), met: make(rowSet, len(r.position.Rows))}
	if isAtEnd, err = p.readAll(ctx); err != nil {
		return false, err
	}
	// No rows lie below a floor that is not set. A table that has lost its newest rows has been emptied, and may number
	// its rows from 1 again.
	isEmptied := len(p.keys) == 0 && len(p.met) < len(r.position.Rows)
	if isEmptied || !r.position.Floor.isSet() {
		r.position.RowsBelow, r.position.IsCounted = 0, true
	}
	// No later pass can meet a row that this one has not, unless lowerFloor adds it again.
	r.position.Rows = p.met
	if err := r.raiseFloor(p, isAtEnd); err != nil {
		return false, err
	}
	if isAtEnd {
		r.position.Released = nil
		r.position.HasReachedEnd = true
		floor := r.position.Floor
		r.checkRowsBelowFloor(ctx, now)
		isAtEnd = r.position.Floor == floor
	}
	return isAtEnd, r.saveChanges(ctx)
}

// saveChanges commits the rows that were written, and then saves the position that follows them.
func (r *reader) saveChanges(ctx context.Context) error {
	if !r.hasChanges {
		return nil
	}
	if err := r.out.Commit(ctx); err != nil {
		return err
	}
	r.position.Format = positionFormat
	if r.receipts != nil {
		r.position.Journal = r.receipts.Next()
	}
	text, err := json.Marshal(r.position)
	if err != nil {
		return err
	}
	if err := r.in.Keep(positionKey, text); err != nil {
		return err
	}
	r.hasChanges, r.unsavedRows, r.savedAt = false, 0, time.Now()
	return nil
}

// digestAsReleased returns the digest that releases up to 0.5.0 may have saved for a row. It depends on the zone.
func (c *Config) digestAsReleased(names []string, values []any, zone *time.Location) uint64 {
	if c.Driver == MySQL {
		values = mapTimes(values, func(at time.Time) time.Time { return replaceZone(at, zone) })
	}
	return digestRow(names, values)
}
