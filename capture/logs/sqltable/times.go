package sqltable

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/capture/logs"
	"fengsui/internal/lazyregexp"
)

// layout describes the columns of a table.
type layout struct {
	keyColumn int // the index of Config.Column, or -1
	names     []string
	types     []string // as the database names them, such as TIMESTAMPTZ
	// zoneHints holds an expression for each column whose zone the driver hides. They are selected after the columns.
	zoneHints     []string
	hintedColumns []int // the column of each hint
}

// readLayout asks the database for the table's columns.
func (c *Config) readLayout(ctx context.Context, db *sql.DB) (l layout, _ error) {
	result, err := db.QueryContext(ctx, c.layoutQuery())
	if err != nil {
		return l, err
	}
	defer func() { _ = result.Close() }() // result.Err reports the same error
	columns, err := result.ColumnTypes()
	if err != nil {
		return l, err
	}
	for i, column := range columns {
		l.names = append(l.names, column.Name())
		l.types = append(l.types, column.DatabaseTypeName())
		if hint := c.selectZoneHint(column); hint != "" {
			// Without an alias, PostgreSQL gives a cast the name of its column, which makes ORDER BY ambiguous.
			l.zoneHints = append(l.zoneHints, fmt.Sprintf("%s AS zone_hint_%d", hint, i))
			l.hintedColumns = append(l.hintedColumns, i)
		}
	}
	l.keyColumn = slices.Index(l.names, c.Column)
	if l.keyColumn < 0 {
		l.keyColumn = slices.IndexFunc(l.names, func(name string) bool { return strings.EqualFold(name, c.Column) })
	}
	return l, result.Err()
}

// isStampedInUTC reports whether SQLite fills in the times of the table by itself, which it does in UTC. A default with
// a modifier, such as 'localtime' or '+8 hours', gives another zone.
func (c *Config) isStampedInUTC(ctx context.Context, db *sql.DB) (bool, error) {
	const query = "SELECT coalesce(group_concat(dflt_value, ' '), '') FROM pragma_table_info(?1)"
	var defaults string
	err := db.QueryRowContext(ctx, query, c.Table[strings.LastIndexByte(c.Table, '.')+1:]).Scan(&defaults)
	return presentTime.MatchString(defaults) && !shiftedTime.MatchString(defaults), err
}

var (
	presentTime = lazyregexp.New(`(?i)current_timestamp|['"]now['"]|datetime\(\)`)
	shiftedTime = lazyregexp.New(`(?i)localtime|\d hour`)
)

// makeRow returns room for the columns and zone hints of a row, and the pointers through which Scan fills it.
func (l layout) makeRow() (scanned, targets []any) {
	scanned = make([]any, len(l.names)+len(l.zoneHints))
	for i := range scanned {
		targets = append(targets, &scanned[i])
	}
	return scanned, targets
}

// hasTimesAsText reports whether the key is a time that the database stores and compares as text.
func (c *Config) hasTimesAsText(l layout) bool {
	return c.Driver == SQLite && slices.Contains(l.hintedColumns, l.keyColumn)
}

// readKey returns the key of a row, as the database compares it.
func (c *Config) readKey(l layout, scanned []any) key {
	value := scanned[l.keyColumn]
	switch value.(type) {
	case time.Time, string:
		if c.hasTimesAsText(l) {
			return key{textKey, strings.ReplaceAll(l.findHint(scanned, l.keyColumn), "T", " ")}
		}
	}
	return c.makeKey(value, l.types[l.keyColumn])
}

// findHint returns the value of a column's zone hint, or "" if it has none.
func (l layout) findHint(scanned []any, column int) string {
	n := slices.Index(l.hintedColumns, column)
	if n < 0 {
		return ""
	}
	return strings.TrimSpace(formatValue(scanned[len(l.names)+n]))
}

func (c *Config) layoutQuery() string {
	return "SELECT * FROM " + c.quotePath(c.Table) + " WHERE 1 = 0"
}

// selectZoneHint returns an expression that gives a value's offset from UTC in seconds, or else its text. It returns ""
// if the column's type says enough.
func (c *Config) selectZoneHint(column *sql.ColumnType) string {
	name := c.quoteName(column.Name())
	switch columnType := column.DatabaseTypeName(); {
	// MySQL stores an instant, and prints it in the server's zone.
	case c.Driver == MySQL && columnType == "TIMESTAMP":
		return fmt.Sprintf("TIMESTAMPDIFF(SECOND, '1970-01-01', %s) - FLOOR(UNIX_TIMESTAMP(%[1]s))", name)
	// In SQLite each value may or may not name a zone.
	case c.Driver == SQLite && slices.Contains([]string{"DATE", "DATETIME", "TIMESTAMP"}, columnType):
		return "CAST(" + name + " AS TEXT)"
	// The timestamp of ODBC has no zone, even if the column has one.
	case c.dialect.castsTimes && columnType == "TIMESTAMP":
		return castToText(name)
	}
	return ""
}

var zoneAfterTime = lazyregexp.New(`:\d\d(\.\d+)? ?[Z+-]`)

// resolveTimes returns the values of a row's columns, with each time in its true zone. zone applies to those that have
// none.
func (l layout) resolveTimes(scanned []any, zone *time.Location) []any {
	values := slices.Clone(scanned[:len(l.names)])
	for i, value := range values {
		at, isTime := value.(time.Time)
		if !isTime || !hasDate(at) || l.types[i] == "TIMESTAMPTZ" || l.types[i] == "DATETIMEOFFSET" {
			continue
		}
		hint := l.findHint(scanned, i)
		if offset, err := strconv.Atoi(hint); err == nil {
			values[i] = replaceZone(at, time.FixedZone("", offset))
		} else if zoned, ok := parseZonedTime(hint); ok {
			values[i] = zoned
		} else if !zoneAfterTime.MatchString(hint) {
			values[i] = replaceZone(at, zone)
		}
	}
	return values
}

// parseZonedTime reads a time with an offset, as PostgreSQL, SQL Server and the SQL standard write it.
func parseZonedTime(text string) (time.Time, bool) {
	if text == "" {
		return time.Time{}, false
	}
	for _, offset := range []string{"Z07", "Z07:00", " Z07:00"} {
		if at, err := time.Parse(time.DateTime+offset, text); err == nil {
			return at, true
		}
	}
	return time.Time{}, false
}

// hasDate is false for a time of day, and for MySQL's 0000-00-00.
func hasDate(at time.Time) bool { return at.Year() > 1 }

// replaceZone returns the same date and time of day in another zone.
func replaceZone(at time.Time, zone *time.Location) time.Time {
	return time.Date(at.Year(), at.Month(), at.Day(), at.Hour(), at.Minute(), at.Second(), at.Nanosecond(), zone)
}

// mapTimes returns a copy of values in which each time with a date is converted.
func mapTimes(values []any, convert func(time.Time) time.Time) []any {
	values = slices.Clone(values)
	for i, value := range values {
		if at, isTime := value.(time.Time); isTime && hasDate(at) {
			values[i] = convert(at)
		}
	}
	return values
}

var textTime = lazyregexp.New(`^\d{4}[-/]\d\d?[-/]\d\d?[ T]\d\d?:\d\d:\d\d([.,]\d+)? ?(Z|[+-][\d:]{2,5})?$`)

// findEventTime returns the time in the increasing column, or else in the first column that holds one. A column of
// text counts only after those of a time type.
func findEventTime(values []any, column int, zone *time.Location) (time.Time, bool) {
	candidates := append([]any{values[column]}, values...)
	for _, value := range candidates {
		if at, isTime := value.(time.Time); isTime && hasDate(at) {
			return at, true
		}
	}
	for _, value := range candidates {
		if text := formatValue(value); textTime.MatchString(text) {
			if at, _, _ := logs.ReadTime([]byte(text), time.Now(), zone); !at.IsZero() {
				return at, true
			}
		}
	}
	return time.Time{}, false
}
