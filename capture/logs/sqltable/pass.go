package sqltable

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"fengsui/capture/event"
)

// pass is one reading of the rows without a key, and of those from the floor on.
type pass struct {
	*reader
	table layout
	now   time.Time
	began time.Time // by the machine's clock
	met   rowSet
	keys  []key    // of the rows that were met, in the database's order
	ids   []uint64 // of the same rows
	// newest is the index of the last key that is not in the future. A row with a wrong date must not raise the floor.
	newest  int
	newRows int
	// newKeys counts the new rows that have a key, and firstNew is the index of the first of them.
	newKeys, firstNew int
	// hasMetTop and isPastTop tell how far the pass has come through the rows that were read before it.
	hasMetTop, isPastTop bool
}

// page describes the result of one query.
type page struct {
	rows  int
	unmet int // rows that the pass had not met before
	last  key
}

// readAll stores the new rows. It ends early in a long backlog, so that the caller can forget the rows behind it.
func (p *pass) readAll(ctx context.Context) (isAtEnd bool, err error) {
	if _, err := p.readPages(ctx, selection{isNull: true}); err != nil {
		return false, err
	}
	if !p.position.Top.isSet() && textType.MatchString(p.table.types[p.table.keyColumn]) {
		first, err := p.readFirstKey(ctx)
		if err != nil || !first.isSet() {
			return true, err
		}
		p.position.ByLength = unpaddedNumber.MatchString(first.Text)
	}
	return p.readPages(ctx, selection{from: p.position.Floor, byLength: p.position.ByLength})
}

// readFirstKey returns the lowest key of a column of text, or the zero key if there is none.
func (p *pass) readFirstKey(ctx context.Context) (key, error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	query, _ := p.config.selectQuery(p.table, selection{limit: 1})
	scanned, targets := p.table.makeRow()
	err := p.db.QueryRowContext(ctx, query).Scan(targets...)
	if errors.Is(err, sql.ErrNoRows) {
		return key{}, nil
	}
	if err != nil {
		return key{}, fmt.Errorf("read %s: %w", p.config.Table, err)
	}
	return p.config.readKey(p.table, scanned), nil
}

// readPages reads a selection to its end. Rows with equal keys come in any order, so each page begins with all rows
// of the key with which the last one ended, and grows until they fit.
func (p *pass) readPages(ctx context.Context, s selection) (isAtEnd bool, err error) {
	s.limit = maxRowsPerQuery
	for {
		result, err := p.readPage(ctx, s)
		if err != nil {
			return false, err
		}
		if result.rows < s.limit {
			return true, nil
		}
		// A large position is saved less often, or a backlog would take quadratic time.
		const rowsPerUnsavedRow = 16
		if p.unsavedRows*rowsPerUnsavedRow >= len(p.position.Rows) {
			if err := p.saveChanges(ctx); err != nil {
				return false, err
			}
		}
		if result.last == s.from || result.unmet <= s.limit/2 {
			s.from = result.last
			s.limit *= 4
			continue
		}
		// The next pass reads the overlap again, which pays only after as many new rows.
		if p.isPastTop && p.newRows >= max(backlogRows, len(p.met)/2) {
			return false, nil
		}
		s.from = result.last
		s.limit = maxRowsPerQuery
	}
}

func (p *pass) readPage(ctx context.Context, s selection) (result page, _ error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout*time.Duration(s.limit/maxRowsPerQuery))
	defer cancel()
	query, args := p.config.selectQuery(p.table, s)
	rows, release, err := p.startQuery(ctx, query, args)
	if err != nil {
		return result, fmt.Errorf("read %s: %w", p.config.Table, err)
	}
	defer release()
	defer func() { _ = rows.Close() }() // rows.Err reports the same error
	scanned, targets := p.table.makeRow()
	copies := map[uint64]uint64{}
	for rows.Next() {
		if err := rows.Scan(targets...); err != nil {
			return result, fmt.Errorf("read a row of %s: %w", p.config.Table, err)
		}
		// Rows that are equal in every column are told apart by counting them. The first has its digest as identity.
		const copyStep = 0x9e3779b97f4a7c15
		digest := digestRow(p.table.names, mapTimes(scanned[:len(p.table.names)], time.Time.UTC))
		id := digest + copies[digest]*copyStep
		copies[digest]++
		result.rows++
		result.last = p.config.readKey(p.table, scanned)
		if p.met[id] {
			continue
		}
		result.unmet++
		if err := p.storeIfNew(scanned, result.last, id, id == digest); err != nil {
			return result, err
		}
		p.markMet(result.last, id)
		if result.last.isSet() && !p.isInFuture(result.last, scanned) {
			p.newest = len(p.keys) - 1
		}
	}
	if err := rows.Err(); err != nil {
		return result, fmt.Errorf("read %s: %w", p.config.Table, err)
	}
	return result, nil
}

// startQuery runs a query. The caller closes the rows, and then calls release.
func (p *pass) startQuery(ctx context.Context, query string, args []any) (_ *sql.Rows, release func(), _ error) {
	if p.config.Driver != MySQL {
		rows, err := p.db.QueryContext(ctx, query, args...)
		return rows, func() {}, err
	}
	// MySQL rounds a FLOAT unless the statement is prepared, and a row must look the same in every query.
	statement, err := p.db.PrepareContext(ctx, query)
	if err != nil {
		return nil, nil, err
	}
	release = func() { _ = statement.Close() } // it has only read
	rows, err := statement.QueryContext(ctx, args...)
	if err != nil {
		release()
	}
	return rows, release, err
}

func (p *pass) storeIfNew(scanned []any, k key, id uint64, isFirstCopy bool) error {
	if p.position.Rows[id] {
		return nil
	}
	values := scanned[:len(p.table.names)]
	if released := p.position.Released; released != nil && isFirstCopy {
		if released.includes(k, id, p.config.digestAsReleased(p.table.names, values, p.zone)) {
			return nil
		}
	}
	resolved := p.table.resolveTimes(scanned, p.zone)
	p.sender.SetTag(id)
	p.sender.AssumeZone(p.zone)
	err := p.out.Event(p.sender, func(e *event.Event) error {
		if at, ok := findEventTime(resolved, p.table.keyColumn, p.zone); ok {
			e.Time = at.UnixNano()
		}
		fillRow(e, p.table.names, resolved)
		return nil
	})
	if err != nil {
		return err
	}
	if k.isSet() {
		if p.newKeys == 0 {
			p.firstNew = len(p.keys)
		}
		p.newKeys++
	}
	p.newRows++
	p.unsavedRows++
	p.hasChanges = true
	p.position.Rows[id] = true
	return nil
}

// isInFuture reports whether a row's key k is a time that has not come yet.
func (p *pass) isInFuture(k key, scanned []any) bool {
	if at, isTime := p.table.resolveTimes(scanned, p.zone)[p.table.keyColumn].(time.Time); isTime {
		return at.After(p.now)
	}
	at, isTime := k.parseTime()
	return isTime && replaceZone(at, p.zone).After(p.now)
}

func (p *pass) markMet(k key, id uint64) {
	p.met[id] = true
	if !k.isSet() {
		return
	}
	p.keys = append(p.keys, k)
	p.ids = append(p.ids, id)
	switch top := p.position.Top; {
	case p.isPastTop:
	case k == top:
		p.hasMetTop = true
	case p.hasMetTop, !top.isSet():
		p.isPastTop = true
	case p.newRows > 0: // The row at the top may have been deleted.
		lead, ok := k.measureLead(top, p.config.getLate())
		p.isPastTop = ok && lead > 0
	}
	if p.isPastTop {
		p.position.Top = k
	}
}
