//go:build odbc

package unixodbc

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"strings"
	"sync"

	"github.com/alexbrainman/odbc"
	"github.com/alexbrainman/odbc/api"
)

// Available reports whether this build has ODBC.
const Available = true

const (
	attrLoginTimeout    = 103 // SQL_ATTR_LOGIN_TIMEOUT
	loginTimeoutSeconds = 30
)

var errNoEnvironment = errors.New("the ODBC driver manager cannot be initialised")

var openEnvironment = sync.OnceValues(func() (api.SQLHANDLE, error) {
	selectUTF8()
	var none, handle api.SQLHANDLE
	if odbc.IsError(api.SQLAllocHandle(api.SQL_HANDLE_ENV, none, &handle)) {
		return none, errNoEnvironment
	}
	status := api.SQLSetEnvUIntPtrAttr(api.SQLHENV(handle), api.SQL_ATTR_ODBC_VERSION, api.SQL_OV_ODBC3, 0)
	return handle, checkStatus("SQLSetEnvAttr", api.SQLHENV(handle), status)
})

// checkStatus returns the diagnostics of a call that has failed.
func checkStatus(call string, handle any, status api.SQLRETURN) error {
	if odbc.IsError(status) {
		return odbc.NewError(call, handle)
	}
	return nil
}

func encodeText(text string) *api.SQLWCHAR { return (*api.SQLWCHAR)(&api.StringToUTF16(text)[0]) }

// Open returns a data source of odbc.ini, which also supplies a missing user or password. It connects on first use.
func Open(source, user, password string) (*sql.DB, error) {
	return sql.OpenDB(connector(formatAttribute("DSN", source) + formatAttribute("UID", user) + formatAttribute("PWD", password))), nil
}

// formatAttribute returns a part of a connection string. Not every driver knows braces, so plain values get none.
func formatAttribute(key, value string) string {
	if value == "" {
		return ""
	}
	if strings.ContainsAny(value, ";{}=+%") {
		value = "{" + strings.ReplaceAll(value, "}", "}}") + "}"
	}
	return key + "=" + value + ";"
}

// connector is a connection string.
type connector string

func (c connector) Driver() driver.Driver { return c }

// Connect returns as soon as ctx ends. ODBC cannot cancel a login, so a late connection is closed in the background.
func (c connector) Connect(ctx context.Context) (driver.Conn, error) {
	var conn driver.Conn
	done := make(chan error)
	go func() {
		var err error
		conn, err = c.Open(string(c))
		select {
		case done <- err:
		case <-ctx.Done():
			if err == nil {
				_ = conn.Close()
			}
		}
	}()
	select {
	case err := <-done:
		return conn, err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (connector) Open(attributes string) (driver.Conn, error) {
	environment, err := openEnvironment()
	if err != nil {
		return nil, err
	}
	var allocated api.SQLHANDLE
	status := api.SQLAllocHandle(api.SQL_HANDLE_DBC, environment, &allocated)
	if err := checkStatus("SQLAllocHandle", api.SQLHENV(environment), status); err != nil {
		return nil, err
	}
	handle := api.SQLHDBC(allocated)
	_ = api.SQLSetConnectUIntPtrAttr(handle, attrLoginTimeout, loginTimeoutSeconds, api.SQL_IS_UINTEGER) // Drivers may lack it.
	status = api.SQLDriverConnect(handle, 0, encodeText(attributes), api.SQL_NTS, nil, 0, nil, api.SQL_DRIVER_NOPROMPT)
	if err := checkStatus("SQLDriverConnect", handle, status); err != nil {
		api.SQLFreeHandle(api.SQL_HANDLE_DBC, allocated)
		return nil, err
	}
	return &connection{handle}, nil
}

// connection only runs queries.
type connection struct{ handle api.SQLHDBC }

func (*connection) Prepare(string) (driver.Stmt, error) { return nil, errors.ErrUnsupported }

func (*connection) Begin() (driver.Tx, error) { return nil, errors.ErrUnsupported }

func (c *connection) Close() error {
	defer api.SQLFreeHandle(api.SQL_HANDLE_DBC, api.SQLHANDLE(c.handle))
	return checkStatus("SQLDisconnect", c.handle, api.SQLDisconnect(c.handle))
}

func (c *connection) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	var allocated api.SQLHANDLE
	status := api.SQLAllocHandle(api.SQL_HANDLE_STMT, api.SQLHANDLE(c.handle), &allocated)
	if err := checkStatus("SQLAllocHandle", c.handle, status); err != nil {
		return nil, err
	}
	result := &rows{handle: api.SQLHSTMT(allocated)}
	cancelled := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		api.SQLCancel(result.handle)
		close(cancelled)
	})
	err := result.execute(query, args)
	if !stop() {
		<-cancelled // The handle must outlive SQLCancel.
		err = ctx.Err()
	}
	if err != nil {
		return nil, errors.Join(err, result.Close())
	}
	return result, nil
}
