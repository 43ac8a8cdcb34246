package sqltable

import (
	"context"
	"fmt"
	"time"
)

const (
	minCountInterval = time.Minute
	// countPauseFactor keeps the share of its time that the database spends on counting at a hundredth.
	countPauseFactor = 100
	// missedRowsShownFor is how long health names missed rows after the last of them.
	missedRowsShownFor = 24 * time.Hour

	missedTopic = "missed rows"
	countTopic  = "count of rows"
)

// missedRows describes the rows that have appeared below the floor and its history, where no pass meets them.
type missedRows struct {
	Count int64     `json:"count"`
	Last  time.Time `json:"last"`
}

// checkRowsBelowFloor looks for late rows, by comparing the number of rows below the floor with the number that the
// input has left there. Deleted rows hide as many late ones.
func (r *reader) checkRowsBelowFloor(ctx context.Context, now time.Time) {
	if r.position.Floor.isSet() && !now.Before(r.nextCount) {
		began := time.Now()
		description := ""
		if err := r.reachLateRows(ctx, now); err != nil {
			description = fmt.Sprintf("cannot check whether rows of %s were missed: %v", r.config.Table, err)
		}
		r.nextCount = now.Add(max(minCountInterval, countPauseFactor*time.Since(began)))
		r.reportGap(countTopic, description)
	}
	if now.Sub(r.position.Missed.Last) > missedRowsShownFor {
		r.position.Missed = missedRows{}
		r.reportGap(missedTopic, "")
		return
	}
	r.reportGap(missedTopic, fmt.Sprintf("%d rows of %s were not read, because their %s was too low when they appeared: "+
		"raise late or late_rows, or choose a column that grows", r.position.Missed.Count, r.config.Table, r.config.Column))
}

// reachLateRows lowers the floor until no unknown row lies below it. Those that the history does not reach are missed.
func (r *reader) reachLateRows(ctx context.Context, now time.Time) error {
	table, err := r.describeTable(ctx)
	if err != nil {
		return err
	}
	count, err := r.countRowsBelowFloor(ctx, table)
	if err != nil {
		return err
	}
	var late int64
	if r.position.IsCounted {
		late = count - r.position.RowsBelow
	}
	// The steps double, because a count may take long.
	for blocks := 1; late > 0 && r.position.History.Open.Rows != nil; blocks *= 2 {
		if err := r.lowerFloor(blocks); err != nil {
			return err
		}
		count, err = r.countRowsBelowFloor(ctx, table)
		if err != nil {
			return err
		}
		late = min(late, count-r.position.RowsBelow)
	}
	if late > 0 {
		r.position.Missed = missedRows{r.position.Missed.Count + late, now}
	}
	r.hasChanges = r.hasChanges || !r.position.IsCounted || count != r.position.RowsBelow
	r.position.RowsBelow, r.position.IsCounted = count, true
	return nil
}

func (r *reader) countRowsBelowFloor(ctx context.Context, table layout) (count int64, err error) {
	if !r.position.Floor.isSet() {
		return 0, nil
	}
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	query, args := r.config.countQuery(table, selection{from: r.position.Floor, byLength: r.position.ByLength})
	err = r.db.QueryRowContext(ctx, query, args...).Scan(&count)
	return count, err
}
