package config

import "fengsui/analyze/document/uservalue"

// consoleKeys returns the settings for enforcing block lists and for the web console. In the doc texts, the unit is the
// organisation that runs the node. A check applies only to a value that is given, and to each item of a list.
func consoleKeys() []key[Config] {
	return []key[Config]{
		{
			path:  "enforce.mode",
			doc:   "off or nftables",
			field: func(c *Config) any { return &c.Enforce.Mode },
			check: oneOf(EnforceOff, EnforceNftables),
		},
		{
			// This selects the network namespace for the firewall rules: the one in which the process was started, or a
			// new, empty one.
			path:  "enforce.namespace",
			doc:   "host or private",
			field: func(c *Config) any { return &c.Enforce.Namespace },
			check: oneOf(NamespaceHost, NamespacePrivate),
		},
		{
			path:  "console.listen",
			doc:   "TCP address where people log in",
			field: func(c *Config) any { return &c.Console.Listen },
			check: checkOptionalListen,
		},
		{
			path:  "console.clients",
			doc:   "addresses and networks that may connect",
			field: func(c *Config) any { return &c.Console.Clients },
			check: checkNetwork,
			kind:  uservalue.Networks,
		},
		{
			path:  "console.names",
			doc:   "host names and addresses that certificates are made for",
			field: func(c *Config) any { return &c.Console.Names },
			check: checkNotEmpty,
		},
		{
			path:       "console.certificate",
			doc:        "PEM or PKCS#12 file of the unit's own certificate",
			field:      func(c *Config) any { return &c.Console.Certificate },
			check:      checkNotEmpty,
			isFilePath: true,
		},
		{
			path:       "console.key",
			doc:        "PEM file of its key",
			field:      func(c *Config) any { return &c.Console.Key },
			check:      checkNotEmpty,
			isFilePath: true,
		},
		{
			path:       "console.tlcp_signing_certificate",
			doc:        "PEM file of the unit's SM2 certificate for signing",
			field:      func(c *Config) any { return &c.Console.TLCP.SigningCertificate },
			check:      checkNotEmpty,
			isFilePath: true,
		},
		{
			path:       "console.tlcp_signing_key",
			doc:        "PEM file of its key",
			field:      func(c *Config) any { return &c.Console.TLCP.SigningKey },
			check:      checkNotEmpty,
			isFilePath: true,
		},
		{
			path:       "console.tlcp_encryption_certificate",
			doc:        "PEM file of the unit's SM2 certificate for encryption",
			field:      func(c *Config) any { return &c.Console.TLCP.EncryptionCertificate },
			check:      checkNotEmpty,
			isFilePath: true,
		},
		{
			path:       "console.tlcp_encryption_key",
			doc:        "PEM file of its key",
			field:      func(c *Config) any { return &c.Console.TLCP.EncryptionKey },
			check:      checkNotEmpty,
			isFilePath: true,
		},
		{
			path:  "console.tlcp_skip_client_certificates",
			doc:   "ask TLCP clients for no certificate; SM2 keys cannot log in then",
			field: func(c *Config) any { return &c.Console.SkipClientCertificates },
		},
		{
			path:       "console.tlcp_client_authorities",
			doc:        "PEM file of the authorities to name when asking for one; left out: any",
			field:      func(c *Config) any { return &c.Console.ClientAuthorities },
			check:      checkNotEmpty,
			isFilePath: true,
		},
		{
			path:       "console.passphrase_file",
			doc:        "file with the passphrase of the PKCS#12 file and the SM2 keys",
			field:      func(c *Config) any { return &c.Console.PassphraseFile },
			check:      checkNotEmpty,
			isFilePath: true,
		},
		{
			path:  "console.rate",
			doc:   "calls a second of one account; 0 = default",
			field: func(c *Config) any { return &c.Console.Rate },
		},
		{
			path:  "console.directories",
			doc:   "where the console may write backups and exports and read captures",
			field: func(c *Config) any { return &c.Console.Directories },
			check: checkAbsolute,
		},
		{
			path:  "console.log_directories",
			doc:   "where inputs that are made in the console may read log files",
			field: func(c *Config) any { return &c.Console.LogDirectories },
			check: checkAbsolute,
		},
		{
			path:  "console.plain",
			doc:   "without TLS, on loopback alone",
			field: func(c *Config) any { return &c.Console.Plain },
		},
	}
}
