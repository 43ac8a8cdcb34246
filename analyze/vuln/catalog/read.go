package catalog

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"sync"

	"fengsui/analyze/document"
	"fengsui/internal/lazyregexp"
)

// fileValuesMax limits the number of values that are parsed from a file that is read into memory instead of being
// streamed.
const fileValuesMax = 12_000_000

var (
	// packageMarker recognizes a Package, this program's own JSON format for vulnerabilities, by the key of its list of
	// entries.
	packageMarker = lazyregexp.New(`"flaws"\s*:`)
	errNoEntries  = errors.New("no entry of KEV (JSON, CSV), EPSS (CSV, JSON), NVD (JSON 2.0), CNNVD (XML) or of a warning's package (JSON) is in it")
)

// Read adds the entries of a file to the catalog, detecting the format from the content. The returned losses describe
// the data that could not be imported. After an error, the catalog may hold part of the file.
func (c *Catalog) Read(r io.Reader) ([]document.Loss, error) {
	in, head, err := gunzipAndPeek(r)
	if err != nil {
		return nil, err
	}
	// The entries are about to change, so discard the index of affected versions. compile rebuilds it on its next use.
	c.rangesByProduct = sync.OnceValue(c.compile)
	switch headWithoutBOM := bytes.TrimPrefix(head, []byte("\ufeff")); {
	case oldNVDPrefix.Match(headWithoutBOM):
		return nil, errOldNVD
	case nvdPrefix.Match(headWithoutBOM):
		// skip the byte order mark; it is already buffered, so this cannot fail
		_, _ = in.Discard(len(head) - len(headWithoutBOM))
		return c.readNVD(in)
	}
	file, err := document.ReadText(in, document.Limits{Bytes: document.UntrustedLimits().Bytes, Values: fileValuesMax})
	if err != nil {
		return nil, err
	}
	switch {
	case bytes.HasPrefix(bytes.TrimSpace(file.Text), []byte("<")):
		err = c.readCNNVD(string(file.Text), &file.Losses)
	case packageMarker.Match(file.Text):
		err = c.readPackage(file.Text)
	default:
		err = c.readFeed(file)
	}
	return file.Losses.List(), err
}

// gunzipAndPeek decompresses r if it is gzip, and returns its first bytes without consuming them.
func gunzipAndPeek(r io.Reader) (in *bufio.Reader, head []byte, err error) {
	in = bufio.NewReader(r)
	head, err = in.Peek(in.Size())
	if bytes.HasPrefix(head, []byte("\x1f\x8b")) {
		r, err = gzip.NewReader(in)
		if err == nil {
			in = bufio.NewReader(r)
			head, err = in.Peek(in.Size())
		}
	}
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, nil, fmt.Errorf("reading the first bytes: %w", err)
	}
	return in, head, nil
}

func isCVE(id string) bool { return strings.HasPrefix(id, "CVE-") && vulnIDPattern.MatchString(id) }

// readFeed reads three kinds of entry. A KEV entry, which marks a vulnerability as known to be exploited, has
// dateAdded. An EPSS entry, which gives the probability of exploitation, has epss. An NVD record that was not streamed
// has descriptions. Unusable entries are skipped, and noted in file.Losses.
//
// In document paths, "/" descends, "|" separates alternatives, and "." is the node itself.
func (c *Catalog) readFeed(file *document.File) error {
	err := file.Parse()
	// Plain lines of text are read as a CSV table. The callback recognizes its header row.
	if err == nil && file.Syntax == document.Lines {
		_, err = file.Table(func(h document.Header) bool { return h.Has("cve|cveID") && h.Has("epss|dateAdded") })
	}
	if err != nil {
		return err
	}
	foundEntry := false
	// The entries are the root itself, or lie under one of the keys that the various feeds use.
	for _, n := range file.Root.All(".|data|cve_items|vulnerabilities|vulnerabilities/cve") {
		// Peek, Text and document.Take each return the first value at a path. The last two also mark it as read, which
		// lets package document list the values that an importer has ignored.
		e := Entry{ID: strings.ToUpper(n.Peek("cveID|cve|id"))}
		switch {
		case !isCVE(e.ID):
			// Count a loss only if the node looks like an entry. It may also be a mere container, such as the root.
			if n.Has("dateAdded|epss") {
				file.Losses.Add("entry", "has no CVE number", e.ID)
			}
			continue
		case n.Has("dateAdded"):
			e.Exploited = true
			e.Title = n.Text("vulnerabilityName")
		case n.Has("epss"):
			var ok bool
			e.EPSS, ok = parseBoundedNumber(n, "epss", 1)
			if !ok {
				file.Losses.Add("EPSS", "not between 0 and 1", e.ID)
				continue
			}
		case n.Has("descriptions"):
			var parseErr error
			e, parseErr = nvdEntry(n, &file.Losses)
			if parseErr != nil || !isCVE(e.ID) {
				file.Losses.Add("record", "is not in the form of JSON 2.0", e.ID)
				continue
			}
		default:
			file.Losses.Add("entry", "says nothing but its number", e.ID)
			continue
		}
		c.put(e)
		foundEntry = true
	}
	if !foundEntry {
		return errNoEntries
	}
	return nil
}

// parseBoundedNumber returns the first value at paths that is a number from 0 to limit.
func parseBoundedNumber(n *document.Node, paths string, limit float64) (float64, bool) {
	return document.Take(n, paths, func(s string) (float64, bool) {
		v, err := strconv.ParseFloat(s, 64)
		return v, err == nil && v >= 0 && v <= limit
	})
}
