//go:build oracle

package database

import (
	"database/sql"
	"net/url"

	_ "github.com/sijms/go-ora/v2" // registers oracle
)

func openOracle(l Login) (*sql.DB, error) {
	u := url.URL{Scheme: Oracle, User: url.UserPassword(l.User, l.Password), Host: l.Address, Path: "/" + l.Database}
	// Oracle serves TLS on a port of its own. On any other, it offers only its own encryption.
	u.RawQuery = url.Values{"ENCRYPTION": {"REQUESTED"}}.Encode()
	if l.TLS {
		u.RawQuery = url.Values{"SSL": {"true"}, "SSL VERIFY": {"true"}}.Encode()
	}
	return sql.Open(Oracle, u.String())
}
