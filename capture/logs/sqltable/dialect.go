package sqltable

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
)

// dialect holds the syntax in which the databases behind ODBC differ.
type dialect struct {
	quote string
	limit string // a format that takes the statement after SELECT, and the number of rows
}

var dialects = []dialect{
	{`"`, "SELECT %s LIMIT %d"},
	{"`", "SELECT %s LIMIT %d"},
	{`"`, "SELECT %s FETCH FIRST %d ROWS ONLY"},
	{`"`, "SELECT TOP %[2]d %[1]s"},
	{`"`, "SELECT * FROM (SELECT %s) WHERE ROWNUM <= %d"},
}

// detectDialect returns a copy of c with the first dialect that the data source accepts.
func (c *Config) detectDialect(ctx context.Context, db *sql.DB) (*Config, error) {
	trial := *c
	var firstErr error
	for _, candidate := range dialects {
		trial.dialect = candidate
		// The layout query has no limit, so its error names a missing table or right rather than the syntax.
		_, err := trial.readLayout(ctx, db)
		if err == nil {
			err = tryQuery(ctx, db, fmt.Sprintf(candidate.limit, "* FROM "+trial.quotePath(c.Table)+" WHERE 1 = 0", 1))
		}
		if err == nil {
			return &trial, nil
		}
		firstErr = cmp.Or(firstErr, err)
	}
	return nil, fmt.Errorf("read %s: %w", c.Table, firstErr)
}

func tryQuery(ctx context.Context, db *sql.DB, query string) error {
	rows, err := db.QueryContext(ctx, query)
	if err != nil {
		return err
	}
	defer func() { _ = rows.Close() }() // rows.Err reports the same error
	return rows.Err()
}
