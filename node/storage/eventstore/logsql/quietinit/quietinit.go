// Package quietinit suppresses the notices that the store's metrics library logs before main starts, such as that a
// machine has no PSI counters.
//
// Go initialises packages in the order of their paths once their imports are ready. This package therefore runs before
// the metrics library, as long as it imports only packages that the library also imports.
package quietinit

import (
	"bytes"
	"io"
	"log"
	// Importing net/http delays this package until after capnslog, an indirect dependency that replaces the log's
	// writer and would discard the filter. The metrics library imports net/http too, so it still starts later.
	_ "net/http"
)

var _ = install()

func install() bool {
	log.SetOutput(filter{log.Writer()})
	return true
}

// filter drops the metrics library's notices. It relies on receiving one line per Write.
type filter struct{ io.Writer }

func (f filter) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte("INFO: metrics: ")) {
		return len(line), nil
	}
	return f.Writer.Write(line)
}
