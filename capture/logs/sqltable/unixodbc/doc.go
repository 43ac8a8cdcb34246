// Package unixodbc queries ODBC data sources through database/sql. It needs the build tag odbc, cgo and unixODBC.
//
// It uses the bindings and conversions of github.com/alexbrainman/odbc, but not that library's driver. The driver rounds
// decimals to float64, and sizes buffers by a column's width in characters, which Chinese text exceeds.
package unixodbc

import "errors"

// ErrUnavailable means that the program was built without the tag odbc.
var ErrUnavailable = errors.New(
	"this program was built without ODBC; install unixodbc-dev, and build it with CGO_ENABLED=1 and -tags odbc")
