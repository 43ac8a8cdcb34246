package catalog

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"fengsui/analyze/document"
	"fengsui/internal/lazyregexp"
)

// A year of NVD data is too large to hold in memory, so it is read one record at a time. These bound the file, one
// record, and the total data kept.
const (
	nvdBytesMax  = 4 << 30
	nvdRecordMax = 32 << 20
	nvdKeptMax   = 256 << 20
)

var (
	// nvdPrefix matches the start of NVD's feeds and API responses, and of the mirrors that list bare records under
	// cve_items.
	nvdPrefix    = lazyregexp.New(`(?s)^\s*\{.*("format"\s*:\s*"NVD_CVE"|"cve_items"\s*:|"vulnerabilities"\s*:\s*\[\s*\{\s*"cve"\s*:\s*\{)`)
	oldNVDPrefix = lazyregexp.New(`^\s*\{\s*"CVE_data_type"`)
	errOldNVD    = errors.New("this is NVD's retired JSON 1.1: fetch the feed in JSON 2.0 (nvdcve-2.0-YEAR.json.gz)")
)

// nvdRecord holds the fields of a JSON 2.0 CVE record that are used.
type nvdRecord struct {
	ID, LastModified, CISAExploitAdd string

	Descriptions   []struct{ Lang, Value string }
	Metrics        struct{ CVSSMetricV31, CVSSMetricV30, CVSSMetricV40, CVSSMetricV2 []nvdMetric }
	Configurations []struct {
		Operator string
		Negate   bool
		Nodes    []nvdNode
	}
}

type nvdMetric struct {
	Source, Type string
	CVSSData     struct {
		BaseScore    float64
		VectorString string
	}
}

type nvdNode struct {
	Operator string
	Negate   bool
	CPEMatch []struct {
		Vulnerable                                   bool
		Criteria                                     string
		VersionStartIncluding, VersionStartExcluding string
		VersionEndIncluding, VersionEndExcluding     string
	}
}

// bestMetric returns the primary score if there is one, else NVD's own, else any other. It ignores scores outside the
// range 0 to 10. Ties go to CVSS 3.1, 3.0, 4.0 and 2, in that order.
func (r *nvdRecord) bestMetric() (best nvdMetric) {
	bestPriority := 0
	for _, m := range slices.Concat(r.Metrics.CVSSMetricV31, r.Metrics.CVSSMetricV30, r.Metrics.CVSSMetricV40,
		r.Metrics.CVSSMetricV2) {
		priority := 1
		switch {
		case m.CVSSData.BaseScore < 0 || m.CVSSData.BaseScore > 10:
			continue
		case m.Type == "Primary":
			priority = 3
		case m.Source == "nvd@nist.gov":
			priority = 2
		}
		if priority > bestPriority {
			best, bestPriority = m, priority
		}
	}
	return best
}

// entry converts the record to an Entry. It adds the parts that it cannot use to losses, the report of data that an
// import has left out.
func (r *nvdRecord) entry(losses *document.Losses) Entry {
	cvss := r.bestMetric().CVSSData
	e := Entry{
		ID:        strings.ToUpper(r.ID),
		Exploited: r.CISAExploitAdd != "",
		Score:     cvss.BaseScore,
		Vector:    cvss.VectorString,
	}
	e.Modified, _ = document.ParseTime(r.LastModified)
	// Prefer the first English description. The loop runs backward, so that earlier descriptions overwrite later ones.
	for _, d := range slices.Backward(r.Descriptions) {
		if e.Description == "" || cmp.Or(d.Lang, "en") == "en" {
			e.Description = strings.TrimSpace(d.Value)
		}
	}
	for _, c := range r.Configurations {
		if c.Negate || slices.ContainsFunc(c.Nodes, func(n nvdNode) bool { return n.Negate }) {
			losses.Add("configuration", "says what is not affected", e.ID)
			continue
		}
		// With AND, a product is vulnerable only in combination with another product.
		conditional := c.Operator == "AND" ||
			slices.ContainsFunc(c.Nodes, func(n nvdNode) bool { return n.Operator == "AND" })
		for _, n := range c.Nodes {
			for _, m := range n.CPEMatch {
				// Remove the trailing wildcard fields from the CPE name.
				name := strings.TrimRight(m.Criteria, ":*")
				if _, ok := parseCPE(name); !ok {
					losses.Add("product", "not a CPE", e.ID)
				} else if m.Vulnerable {
					e.Affects = append(e.Affects, Range{
						Product:     name,
						Conditional: conditional,
						From:        m.VersionStartIncluding,
						After:       m.VersionStartExcluding,
						UpTo:        m.VersionEndIncluding,
						Before:      m.VersionEndExcluding,
					})
				}
			}
		}
	}
	return e
}

// nvdEntry converts a record from a parsed tree. That applies to a record saved on its own, or in an encoding other
// than UTF-8.
func nvdEntry(n *document.Node, losses *document.Losses) (Entry, error) {
	var record nvdRecord
	text, err := json.Marshal(n.Value())
	if err == nil {
		err = json.Unmarshal(text, &record)
	}
	return record.entry(losses), err
}

// nvdStream reads one feed, or pages of the API one after the other.
type nvdStream struct {
	catalog *Catalog
	losses  document.Losses
	source  io.Reader
	decoder *json.Decoder

	bytesRead, bytesSinceRecord int64
	records, keptBytes          int
	foundEntry                  bool
}

// Read enforces the size limits on the decoder, which buffers a whole value.
func (s *nvdStream) Read(p []byte) (int, error) {
	switch {
	case s.bytesRead > nvdBytesMax:
		return 0, fmt.Errorf("%w: more than %d GiB; import one year at a time", document.ErrTooLarge, nvdBytesMax>>30)
	case s.bytesSinceRecord >= nvdRecordMax:
		return 0, fmt.Errorf("%w: a record of more than %d MiB", document.ErrTooLarge, nvdRecordMax>>20)
	}
	p = p[:min(int64(len(p)), nvdRecordMax-s.bytesSinceRecord)]
	var n int
	var err error
	for n < len(p) && err == nil { // fill p, since the decoder rescans pending white space after each short read
		var more int
		more, err = s.source.Read(p[n:])
		n += more
	}
	s.bytesRead = s.bytesRead + int64(n)
	s.bytesSinceRecord = s.bytesSinceRecord + int64(n)
	return n, err
}

func (c *Catalog) readNVD(from io.Reader) ([]document.Loss, error) {
	s := &nvdStream{catalog: c, source: from}
	s.decoder = json.NewDecoder(s)
	for {
		token, err := s.decoder.Token()
		switch {
		case errors.Is(err, io.EOF) && !s.foundEntry:
			return s.losses.List(), errNoEntries
		case errors.Is(err, io.EOF):
			return s.losses.List(), nil
		case err == nil && token != json.Delim('{'):
			err = errors.New("unexpected data after the feed")
		case err == nil:
			err = s.readPage()
		}
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			err = errors.New("the file breaks off: fetch it again")
		}
		if err != nil {
			return s.losses.List(), fmt.Errorf("reading NVD, after %d records: %w", s.records, err)
		}
	}
}

// readPage reads the rest of a top-level object, whose opening brace has been read. It imports the list of records, and
// skips all other members.
func (s *nvdStream) readPage() error {
	for s.decoder.More() {
		key, err := s.decoder.Token()
		if err != nil {
			return err
		}
		if key == "vulnerabilities" || key == "cve_items" {
			err = s.readRecords()
		} else {
			err = s.decoder.Decode(&json.RawMessage{})
		}
		if err != nil {
			return err
		}
	}
	_, err := s.decoder.Token()
	return err
}

func (s *nvdStream) readRecords() error {
	if token, err := s.decoder.Token(); err != nil || token != json.Delim('[') {
		return cmp.Or(err, errors.New("its vulnerabilities field is not a list"))
	}
	for s.decoder.More() {
		var item struct {
			nvdRecord
			CVE *nvdRecord
		}
		err := s.decoder.Decode(&item)
		// After a field of the wrong type the decoder can continue, so only this record is lost.
		typeErr, malformed := errors.AsType[*json.UnmarshalTypeError](err)
		if err != nil && !malformed {
			return err
		}
		s.records = s.records + 1
		s.bytesSinceRecord = 0
		// NVD wraps each record in a "cve" member, whereas mirrors list bare records.
		record := cmp.Or(item.CVE, &item.nvdRecord)
		e := record.entry(&s.losses)
		switch {
		case malformed:
			s.losses.Add("record", "is not in the form of JSON 2.0",
				fmt.Sprintf("record %d %s: %s", s.records, e.ID, typeErr.Field))
		case !isCVE(e.ID):
			s.losses.Add("record", "has no CVE number", fmt.Sprint("record ", s.records))
		default:
			s.keptBytes += e.size()
			if s.keptBytes > nvdKeptMax {
				return fmt.Errorf("%w: more than %d MiB after condensing; import one year at a time",
					document.ErrTooLarge,
					nvdKeptMax>>20)
			}
			s.catalog.put(e)
			s.foundEntry = true
		}
	}
	_, err := s.decoder.Token()
	return err
}

// size estimates the memory that an NVD entry takes.
func (e *Entry) size() int {
	const entryOverhead, rangeOverhead = 256, 96
	n := entryOverhead + len(e.Description) + len(e.Vector)
	for _, r := range e.Affects {
		n += rangeOverhead + len(r.Product) + len(r.From) + len(r.After) + len(r.UpTo) + len(r.Before)
	}
	return n
}
