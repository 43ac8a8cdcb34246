package feed

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"fengsui/analyze/document"
	"fengsui/analyze/intel/flat"
	"fengsui/analyze/intel/gbt"
	"fengsui/analyze/intel/guard"
	"fengsui/analyze/intel/misp"
	"fengsui/analyze/intel/stix"
	"fengsui/analyze/intel/threat"
)

// The names of the supported formats of threat intelligence. GBT is the Chinese standard GB/T 36643-2018.
const (
	STIX     = "stix"
	MISP     = "misp"
	MISPFeed = "misp-feed" // a folder: a manifest, and a file for each event
	GBT      = "gbt36643"
	CSV      = "csv"
	List     = "list"

	GBTLegacy  = "gbt36643-legacy" // what earlier releases wrote as GBT; reading it reports GBT
	GBTRecords = "gbt42583"        // the records of annex F of GB/T 42583-2023 in JSON; they are only read
)

// ReadFolder adds to c the events that the manifest of a MISP feed lists. An event that is missing or broken is
// reported in Reading.Losses, and does not stop the others.
func ReadFolder(folder fs.FS, c *threat.Collection) (Reading, error) {
	readFile := func(name string) (Reading, error) {
		f, err := folder.Open(name)
		if err != nil {
			return Reading{}, err
		}
		reading, err := read(f, c, nil /* columns */)
		return reading, errors.Join(err, f.Close())
	}
	skippedBefore := c.Skipped()
	total, err := readFile("manifest.json")
	if err != nil {
		return Reading{}, fmt.Errorf("reading the folder as a MISP feed: %w", err)
	}
	var losses document.Losses
	losses.Merge(total.Losses)
	// total.events holds the event IDs that the manifest lists. Each event is read once, in sorted order.
	for _, id := range slices.Compact(slices.Sorted(slices.Values(total.events))) {
		event, err := readFile(id + ".json")
		// c.Err is set once the collection is full.
		if c.Err() != nil {
			return Reading{}, c.Err()
		}
		if err != nil {
			// Skip counts the event as skipped, and adds it to losses with this reason.
			c.Skip(&losses, "event", "is in the manifest and cannot be read", id+": "+err.Error())
		}
		total.Objects += event.Objects
		losses.Merge(event.Losses)
	}
	total.Losses = losses.List()
	total.Incomplete = c.Skipped() > skippedBefore
	return total, nil
}

// Write encodes c in a format. It also returns losses, which describe the data that the format could not carry.
//
// g filters out values that must not be used as indicators, such as the site's own addresses. It applies only to the
// List format; the other formats pass on the source's data unfiltered.
func Write(format string, c *threat.Collection, g *guard.Guard) ([]byte, []document.Loss, error) {
	var out limitedBuffer
	var losses document.Losses
	var err error
	switch format {
	case STIX: // the data model is that of STIX, so nothing is lost
		err = out.encode(stix.Write(c))
	case List:
		_, err = flat.WriteList(&out, c, g, &losses)
	case MISP:
		err = out.encode(misp.Write(c))
	case GBT:
		err = out.encode(gbt.Write(c))
	case GBTLegacy:
		err = out.encode(gbt.WriteLegacy(c))
	case CSV:
		err = flat.WriteCSV(&out, c)
	default:
		err = errors.New("there is no such format")
	}
	// Find the losses by reading the output back and comparing it with c.
	if err == nil && format != STIX && format != List {
		readBack := threat.NewCollection(c.Now)
		_, err = read(bytes.NewReader(out), readBack, nil)
		c.Compare(readBack, &losses)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("writing %s: %w", format, err)
	}
	return out, losses.List(), nil
}

// WriteFolder returns the files of a MISP feed by name. It also returns losses, which describe the data that the feed
// could not carry.
func WriteFolder(c *threat.Collection) (map[string][]byte, []document.Loss, error) {
	_, losses, err := Write(MISP, c, nil)
	if err != nil {
		return nil, nil, err
	}
	files := map[string][]byte{}
	for name, content := range misp.Feed(c) {
		var out limitedBuffer
		if err := out.encode(content); err != nil {
			return nil, nil, err
		}
		files[name] = out
	}
	return files, losses, nil
}

// limitedBuffer is a buffer that rejects more data than Read would accept.
type limitedBuffer []byte

func (b *limitedBuffer) Write(p []byte) (int, error) {
	if limit := document.UntrustedLimits().Bytes; int64(len(*b)+len(p)) > limit {
		return 0, fmt.Errorf("%w: more than %d MiB; convert it in parts", document.ErrTooLarge, limit>>20)
	}
	*b = append(*b, p...)
	return len(p), nil
}

// encode writes v as JSON without indentation, which would multiply the size of deeply nested values.
func (b *limitedBuffer) encode(v any) error {
	enc := json.NewEncoder(b)
	enc.SetEscapeHTML(false)
	return enc.Encode(v)
}
