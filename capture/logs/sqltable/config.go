package sqltable

import (
	"database/sql"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"
	_ "modernc.org/sqlite" // registers sqlite

	"fengsui/capture/logs"
	"fengsui/capture/logs/sqltable/unixodbc"
)

// Config configures an input that reads one table.
type Config struct {
	Driver   string
	Address  string // host:port, the file's path for SQLite, or the name of an ODBC data source
	Database string
	User     string
	Password string // path of the file that holds the password, not the password itself
	TLS      bool
	Table    string
	Column   string // a column that increases from row to row
	Every    time.Duration
	// A row is still read if it is committed at most Late after its key was given, with at most LateRows rows above it.
	// Zero means the default.
	Late     time.Duration
	LateRows int

	dialect dialect // of an ODBC data source
}

// These are the values of Config.Driver.
const (
	PostgreSQL = "postgresql"
	MySQL      = "mysql"
	SQLServer  = "sqlserver"
	SQLite     = "sqlite"
	ODBC       = "odbc"
)

// maxMessageBytes limits a message from PostgreSQL, such as a row. The driver allocates what the server announces.
const maxMessageBytes = 64 << 20

// New returns the default configuration.
func New() *Config { return &Config{Every: 10 * time.Second, Late: defaultLate} }

// Settings implements logs.Input. In each setting, To points to the field that receives the value, and Check returns a
// description of the problem, or "" if the value is valid.
func (c *Config) Settings() []logs.Setting {
	return []logs.Setting{
		{
			Name: "driver",
			Doc:  "postgresql, mysql (also MariaDB), sqlserver, sqlite or odbc",
			To:   &c.Driver,
			Check: func(s string) string {
				if s != PostgreSQL && s != MySQL && s != SQLServer && s != SQLite && s != ODBC {
					return "is not one of postgresql, mysql, sqlserver, sqlite, odbc"
				}
				return ""
			},
		},
		{Name: "address", Doc: "host:port of the server, the file of sqlite, or the data source name of odbc", To: &c.Address},
		{Name: "database", Doc: "database on the server", To: &c.Database},
		{Name: "user", Doc: "to log in as; it needs to read the table and nothing else", To: &c.User},
		{Name: "password_file", Doc: "of that user", To: &c.Password, File: true},
		{Name: "tls", Doc: "require TLS with a certificate that this machine trusts; otherwise TLS is used where it is offered", To: &c.TLS},
		{Name: "table", Doc: "table or view, with its schema", To: &c.Table, Check: checkName},
		{Name: "column", Doc: "number or time that grows from row to row", To: &c.Column, Check: checkName},
		{Name: "every", Doc: "how often to look for new rows", To: &c.Every},
		{Name: "late", Doc: "how long after it got its value of column a row may be committed", To: &c.Late},
		{Name: "late_rows", Doc: "how many rows may sort above a new row; 0 = from 100,000 to 1,000,000, by the column", To: &c.LateRows},
	}
}

// checkName validates the name of a table or column. It rejects the characters that could escape from the quotes in
// selectQuery.
func checkName(s string) string {
	if s == "" || strings.ContainsAny(s, "\"'`[];\\ \n\x00") {
		return "is no name; write such as audit.events"
	}
	return ""
}

// Check implements logs.Input. It returns a description of the first problem in the configuration, or "" if there is
// none.
func (c *Config) Check() string {
	switch {
	case c.Driver == "":
		return "driver is not given"
	case c.Table == "" || c.Column == "":
		return "table and column must be given"
	case c.Driver == ODBC && (c.Address == "" || strings.ContainsAny(c.Address, "[]{}(),;:?*=!@\\\x00")):
		return "address must be the name of a data source in odbc.ini"
	case c.Driver == ODBC && (c.TLS || c.Database != ""):
		return "with odbc, set the database and TLS in odbc.ini"
	case c.Driver == ODBC && !unixodbc.Available:
		return unixodbc.ErrUnavailable.Error()
	case c.Driver == SQLite && !filepath.IsAbs(c.Address):
		return "address must be the whole path of the file"
	// CheckReach only checks that the address has the form host:port.
	case c.Driver != SQLite && c.Driver != ODBC && logs.CheckReach(c.Address) != "":
		return "address must be host:port"
	case c.Every < time.Second:
		return "every must be at least 1s"
	case c.Late != 0 && (c.Late < time.Second || c.Late > maxLate):
		return "late must be from 1s to 168h"
	case c.LateRows != 0 && (c.LateRows < minLateRows || c.LateRows > maxLateRows):
		return "late_rows must be from 1000 to 5000000"
	}
	return ""
}

// open reads the password file and opens the database. The connection is made on first use. Every driver labels a time
// without a zone as UTC, so the read position does not depend on the input's zone.
func (c *Config) open() (*sql.DB, error) {
	password := ""
	if c.Password != "" {
		text, err := os.ReadFile(c.Password)
		if err != nil {
			return nil, fmt.Errorf("read the password: %w", err)
		}
		password = strings.TrimSpace(string(text))
	}
	return c.Connect(password, time.UTC)
}

// Connect opens the database with the given password. MySQL's driver labels its times with zone.
func (c *Config) Connect(password string, zone *time.Location) (*sql.DB, error) {
	u := url.URL{Host: c.Address, User: url.UserPassword(c.User, password)}
	switch c.Driver {
	case ODBC:
		return unixodbc.Open(c.Address, c.User, password)
	case SQLite:
		file := url.URL{Scheme: "file", Path: c.Address, RawQuery: "mode=ro&_pragma=busy_timeout(5000)"}
		return sql.Open("sqlite", file.String())
	case MySQL:
		m := mysql.NewConfig()
		m.Net = "tcp"
		m.Addr = c.Address
		m.DBName = c.Database
		m.User = c.User
		m.Passwd = password
		m.ParseTime = true
		m.Loc = zone
		if c.TLS {
			m.TLSConfig = "true"
		} else {
			m.TLS, m.AllowFallbackToPlaintext = newUnverifiedTLS(), true
		}
		// A connection string can name only the zones of the time zone database.
		connector, err := mysql.NewConnector(m)
		if err != nil {
			return nil, err
		}
		return sql.OpenDB(connector), nil
	case SQLServer:
		return openSQLServer(u, c.Database, c.TLS)
	}
	// The remaining driver is PostgreSQL.
	mode := "prefer"
	if c.TLS {
		mode = "verify-full"
	}
	u.Scheme, u.Path, u.RawQuery = "postgres", "/"+c.Database, url.Values{"sslmode": {mode}}.Encode()
	config, err := pgx.ParseConfig(u.String())
	if err != nil {
		return nil, err
	}
	config.MaxProtocolMessageBodyLen = maxMessageBytes
	return stdlib.OpenDB(*config), nil
}

// quoteName quotes the name of one column, table or schema.
func (c *Config) quoteName(name string) string {
	openQuote, closeQuote := `"`, `"`
	switch c.Driver {
	case MySQL:
		openQuote, closeQuote = "`", "`"
	case SQLServer:
		openQuote, closeQuote = "[", "]"
	case ODBC:
		openQuote, closeQuote = c.dialect.quote, c.dialect.quote
	}
	return openQuote + strings.ReplaceAll(name, closeQuote, closeQuote+closeQuote) + closeQuote
}

// quotePath quotes each part of a name such as audit.events.
func (c *Config) quotePath(path string) string {
	parts := strings.Split(path, ".")
	for i, part := range parts {
		parts[i] = c.quoteName(part)
	}
	return strings.Join(parts, ".")
}

// Pulls implements logs.Puller.
func (*Config) Pulls() {}
