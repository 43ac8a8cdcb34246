// Package database lists the tables of a database and samples their columns with little load: one read-only connection,
// a few hundred rows per table, values truncated by the server, and no waiting for locks.
//
// The database's catalogue is not trusted. Names are always quoted, every column is read as text regardless of its
// type, and a table that differs from its listing is reported and skipped. Views and foreign tables are not read,
// because reading them runs user-defined code.
//
// Package analyze/dataclass classifies the values.
package database

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5/pgconn"
	mssql "github.com/microsoft/go-mssqldb"

	"fengsui/analyze/dataclass"
	"fengsui/capture/logs/sqltable"
	"fengsui/internal/charset"
)

// Reasons why a table was not read. The server's message is not passed on, because it may quote a value.
var (
	ErrLocked         = errors.New("the table is locked, or too slow")
	ErrDenied         = errors.New("the account may not read all of the table")
	ErrSchemaMismatch = errors.New("the table is not what the catalogue says")
)

const (
	rowsSampled     = 500
	sampleBytesMax  = 16 << 20
	valueBytesMax   = 2048 // enough for the 500 characters of each value that the query requests
	nameBytesMax    = 400
	tableColumnsMax = 1600
	totalColumnsMax = 300_000
	queryTimeout    = 30 * time.Second
)

// Login identifies the database and the account to read it with.
type Login struct {
	Kind, Address, Database, User, Password string
	TLS                                     bool
}

// Table is a table as listed in the database's catalogue.
type Table struct {
	Schema, Name string
	Rows         int64 // an estimate
	Columns      []Column
}

// Column is a column of a Table.
type Column struct{ Name, Type, Comment string }

// DB is an open database.
type DB struct {
	pool    *sql.DB
	dialect dialect
}

// Open returns a DB. It connects at the first query.
func Open(l Login) (*DB, error) {
	d, known := dialects[l.Kind]
	var pool *sql.DB
	var err error
	switch {
	case !known:
		err = fmt.Errorf("there is no driver for %.40q", l.Kind)
	case l.Kind == Oracle:
		pool, err = openOracle(l)
	default:
		pool, err = (&sqltable.Config{
			Driver:   l.Kind,
			Address:  l.Address,
			Database: l.Database,
			User:     l.User,
			TLS:      l.TLS,
		}).Connect(l.Password, time.UTC)
	}
	if err != nil {
		return nil, err
	}
	pool.SetMaxOpenConns(1)
	return &DB{pool, d}, nil
}

// Close ends the connection.
func (db *DB) Close() error { return db.pool.Close() }

// errSampleComplete stops forEachRow when a sample has reached its limit of rows or bytes.
var errSampleComplete = errors.New("enough rows")

// forEachRow runs a query with a timeout and calls row for each row. The session is set up every time, because the
// previous query may have broken the connection.
func (db *DB) forEachRow(ctx context.Context, query string, row func(*sql.Rows) error) error {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	conn, err := db.pool.Conn(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }() // returns it to the pool
	for _, setting := range db.dialect.session {
		if _, err := conn.ExecContext(ctx, setting); err != nil {
			return err
		}
	}
	rows, err := conn.QueryContext(ctx, query)
	if err != nil {
		return err
	}
	defer func() { _ = rows.Close() }() // a Close error does not matter after a read
	for rows.Next() {
		if err := row(rows); err != nil {
			cancel() // otherwise Close would read the remaining rows
			return err
		}
	}
	return rows.Err()
}

// Tables lists all tables except the server's own. On error, it also returns those that it has read.
func (db *DB) Tables(ctx context.Context) (tables []Table, err error) {
	columns := 0
	err = db.forEachRow(ctx, db.dialect.catalogueQuery, func(rows *sql.Rows) error {
		var t Table
		var c Column
		var estimate sql.NullFloat64
		var comment sql.NullString
		if err := rows.Scan(&t.Schema, &t.Name, &estimate, &c.Name, &c.Type, &comment); err != nil {
			return err
		}
		// Each row describes one column. A different table name begins the next table.
		if n := len(tables); n == 0 || tables[n-1].Schema != t.Schema || tables[n-1].Name != t.Name {
			if estimate.Float64 > 0 {
				const maxRowEstimate = 1e12 // keeps the untrusted estimate within an int64
				t.Rows = int64(min(estimate.Float64, maxRowEstimate))
			}
			tables = append(tables, t)
		}
		last := &tables[len(tables)-1]
		columns++
		tooManyColumns := columns > totalColumnsMax || len(last.Columns) == tableColumnsMax
		nameTooLong := max(len(t.Schema), len(t.Name), len(c.Name), len(c.Type)) > nameBytesMax
		if tooManyColumns || nameTooLong {
			tables = tables[:len(tables)-1] // drop the incomplete table
			return fmt.Errorf(
				"it lists more than %d columns, or an invalid table: restrict what the account can see",
				totalColumnsMax)
		}
		c.Comment = strings.Clone(comment.String[:min(len(comment.String), nameBytesMax)])
		last.Columns = append(last.Columns, c)
		return nil
	})
	if err != nil {
		err = fmt.Errorf("list the tables: %w", err)
	}
	return tables, err
}

// Sample returns sample values for a table's columns, and the table's row count. The count is exact for a small table,
// and otherwise an estimate.
//
// After ErrLocked, ErrDenied or ErrSchemaMismatch, the columns are returned with few or no values, and the caller may
// continue with the next table. Any other error means that the database is unreachable.
func (db *DB) Sample(ctx context.Context, t Table) (columns []dataclass.Column, count int64, err error) {
	cells := make([]sql.RawBytes, len(t.Columns))
	scanTargets := make([]any, len(t.Columns))
	for i, c := range t.Columns {
		columns = append(columns, dataclass.Column{Name: c.Name, Comment: c.Comment})
		scanTargets[i] = &cells[i]
	}
	sampledBytes := 0
	addRow := func(rows *sql.Rows) error {
		count++
		// Each of the two queries below contributes up to rowsSampled rows.
		if count > 2*rowsSampled || sampledBytes > sampleBytesMax {
			return errSampleComplete
		}
		err := rows.Scan(scanTargets...)
		for i, cell := range cells {
			cell = cell[:min(len(cell), valueBytesMax)]
			if text, _, _ := charset.Decode(cell, ""); len(text) > 0 {
				columns[i].Values = append(columns[i].Values, string(text))
				sampledBytes += len(text)
			}
		}
		return err
	}
	err = db.forEachRow(ctx, db.dialect.sampleQuery(t, false /* spread */), addRow)
	if err == nil && count < rowsSampled { // the whole table was read
		return columns, count, nil
	}
	// The first rows are the oldest, and may lack data that was added later. So a second query takes rows from all over
	// a large table, if the database has a clause for such sampling.
	if err == nil && db.dialect.sampleClause != "" && t.Rows > 2*rowsSampled {
		err = db.forEachRow(ctx, db.dialect.sampleQuery(t, true /* spread */), addRow)
	}
	if err == nil || errors.Is(err, errSampleComplete) {
		return columns, max(count, t.Rows), nil
	}
	return columns, t.Rows, db.classifyError(ctx, err)
}

// classifyError maps the error of a sampling query to one of this package's errors, unless the database is unreachable.
func (db *DB) classifyError(ctx context.Context, err error) error {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	if err := db.pool.PingContext(ctx); err != nil {
		return fmt.Errorf("the database has stopped answering: %w", err)
	}
	var code string
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		code = e.Code
	} else if e, ok := errors.AsType[*mysql.MySQLError](err); ok {
		code = fmt.Sprint("mysql ", e.Number)
	} else if e, ok := errors.AsType[mssql.Error](err); ok {
		code = fmt.Sprint("sqlserver ", e.Number)
	} else if errors.Is(err, context.DeadlineExceeded) {
		return ErrLocked
	}
	switch code {
	// These codes mean a lock timeout or a cancelled statement. Those without a prefix are PostgreSQL's.
	case "55P03", "57014", "mysql 1205", "sqlserver 1222":
		return ErrLocked
	// These codes mean that permission on a table or a column was denied.
	case "42501", "mysql 1142", "mysql 1143", "sqlserver 229", "sqlserver 230":
		return ErrDenied
	}
	// The server still answers, so assume that the table differs from its listing.
	return ErrSchemaMismatch
}
