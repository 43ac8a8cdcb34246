//go:build !odbc

package unixodbc

import "database/sql"

// Available reports whether this build has ODBC.
const Available = false

// Open returns [ErrUnavailable] in this build.
func Open(_, _, _ string) (*sql.DB, error) { return nil, ErrUnavailable }
