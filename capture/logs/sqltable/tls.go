package sqltable

import (
	"context"
	"crypto/tls"
	"database/sql"
	"database/sql/driver"
	"net/url"
	"slices"
	"strings"

	mssql "github.com/microsoft/go-mssqldb"
	"github.com/microsoft/go-mssqldb/msdsn"
)

// newUnverifiedTLS returns the configuration for a server that offers TLS, although the source does not require it.
// The alternative is no encryption at all, so it accepts any certificate, and what old databases speak.
func newUnverifiedTLS() *tls.Config {
	config := &tls.Config{InsecureSkipVerify: true, MinVersion: tls.VersionTLS10} //nolint:gosec // see above
	for _, suite := range slices.Concat(tls.CipherSuites(), tls.InsecureCipherSuites()) {
		if strings.Contains(suite.Name, "AES") || strings.Contains(suite.Name, "CHACHA20") {
			config.CipherSuites = append(config.CipherSuites, suite.ID)
		}
	}
	return config
}

// openSQLServer encrypts the whole connection. Unless TLS is required, it also connects to a server that cannot.
func openSQLServer(address url.URL, database string, requiresTLS bool) (*sql.DB, error) {
	address.Scheme = "sqlserver"
	address.RawQuery = url.Values{"database": {database}, "encrypt": {"true"}}.Encode()
	encrypted, err := msdsn.Parse(address.String())
	if err != nil {
		return nil, err
	}
	if requiresTLS {
		return sql.OpenDB(mssql.NewConnectorConfig(encrypted)), nil
	}
	plain := encrypted
	plain.Encryption, plain.TLSConfig = msdsn.EncryptionDisabled, nil
	encrypted.TLSConfig = newUnverifiedTLS()
	return sql.OpenDB(preferringTLS{mssql.NewConnectorConfig(encrypted), mssql.NewConnectorConfig(plain)}), nil
}

// preferringTLS is what the other drivers have built in.
type preferringTLS struct {
	driver.Connector
	plain driver.Connector
}

// Connect implements driver.Connector. A refused login is not repeated, because that would send the password in clear.
func (c preferringTLS) Connect(ctx context.Context) (driver.Conn, error) {
	conn, err := c.Connector.Connect(ctx)
	// The driver's errors have no types.
	if err != nil && (strings.Contains(err.Error(), "does not support encryption") || strings.Contains(err.Error(), "TLS Handshake failed")) {
		return c.plain.Connect(ctx)
	}
	return conn, err
}
