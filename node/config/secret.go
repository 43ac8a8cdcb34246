package config

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
)

// passphraseBytesMax limits the size of a secret file. A passphrase is typed or generated, and so is short.
const passphraseBytesMax = 4096

// ErrSecretReadable is returned for a secret file that is accessible to users other than its owner.
var ErrSecretReadable = errors.New("others than its owner may read it; run chmod 600")

// Passphrase reads the first line of the passphrase file. It returns nil when none is configured.
func (c *Config) Passphrase() ([]byte, error) {
	return ReadSecret("passphrase_file", c.PassphraseFile)
}

// ReadSecret reads the first line of the file that a setting names. The file must be accessible only to its owner. It
// returns nil if path is empty.
func ReadSecret(setting, path string) ([]byte, error) {
	if path == "" {
		return nil, nil
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", setting, err)
	}
	defer func() { _ = f.Close() }() // the file is only read, so a failed close loses nothing
	info, err := f.Stat()
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", setting, err)
	}
	if info.Mode().Perm()&0o077 != 0 && info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s %s: %w", setting, path, ErrSecretReadable)
	}
	text, err := io.ReadAll(io.LimitReader(f, passphraseBytesMax+1))
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", setting, err)
	}
	line, _, _ := bytes.Cut(text, []byte("\n"))
	line = bytes.TrimSuffix(line, []byte("\r"))
	if len(line) == 0 || len(text) > passphraseBytesMax {
		return nil, fmt.Errorf("%s %s: want one line of at most %d bytes", setting, path, passphraseBytesMax)
	}
	return line, nil
}
