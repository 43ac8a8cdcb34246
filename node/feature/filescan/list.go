package filescan

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/specimen"
	"fengsui/node/infra/paging"
	"fengsui/node/storage/lwwstore"
)

// ErrUnknown means that no report is stored for a file.
var ErrUnknown = errors.New("no file with that SHA-256 was analyzed at this site")

// File is a site's stored report and sightings for one file.
type File struct {
	SHA256     string          `json:"sha256"`
	Report     specimen.Report `json:"report"`
	AnalyzedAt time.Time       `json:"judged"`
	// TraitsDigest identifies the traits (the rules for analysing files) that produced the report.
	TraitsDigest string     `json:"knowledge" doc:"a digest of the documents by which it was judged"`
	FirstSeen    time.Time  `json:"first"`
	TimesSeen    int        `json:"seen"`
	Sightings    []Sighting `json:"sightings" doc:"the last ten, the newest first"`
	Similar      []Summary  `json:"akin,omitempty" doc:"files of this site that resemble it"`
}

// Sighting is one occurrence of a file. Origin says how the file reached the site. Where gives the details, such as the
// protocol and the addresses of a transfer.
type Sighting struct {
	At     time.Time `json:"at"`
	Name   string    `json:"name"`
	Origin string    `json:"from" enum:"traffic,mail,host,person"`
	Where  string    `json:"where,omitempty"`
}

// Summary is a file's entry in a list.
type Summary struct {
	SHA256     string          `json:"sha256"`
	Verdict    string          `json:"verdict"`
	Score      int             `json:"score"`
	Family     string          `json:"family,omitempty"`
	MainReason specimen.Reason `json:"why,omitzero"`
	Size       int             `json:"size"`
	TimesSeen  int             `json:"seen"`
	Last       Sighting        `json:"last"`

	tlsh string // TLSH hash of the outermost part that has one
}

// Filter selects files. Text is searched for in a file's family and SHA-256, and in the Name and Where of its last
// sighting. A Limit of 0 means 100.
type Filter struct {
	Verdict string `query:"verdict" enum:",malicious,suspicious,unknown,clean"`
	Text    string `query:"text" maxLength:"200" doc:"a part of its name, family, digest or whereabouts"`
	Offset  int    `query:"offset" minimum:"0"`
	Limit   int    `query:"limit" minimum:"0" maximum:"1000" doc:"0: 100"`
}

// Page is one page of files, most recently seen first.
type Page struct {
	Files []Summary `json:"files"`
	Total int       `json:"total"`
	// Verdicts counts all files by verdict, regardless of the filter.
	Verdicts map[string]int `json:"verdicts" doc:"of all files"`
	// AnalyzesTraffic reports whether this node analyses files from traffic and mail. Missed counts the files that it
	// could not analyse since it started.
	AnalyzesTraffic bool   `json:"traffic" doc:"this node judges files of traffic and mail"`
	Missed          uint64 `json:"missed" doc:"files that this node could not judge since its start"`
}

// updateIndex stores the summary of a changed file, or removes it if the file has no report or sighting. The Parts of a
// report are the file itself, followed by the files nested in it.
func (svc *Service) updateIndex(it lwwstore.Item[File]) {
	svc.mu.Lock()
	defer svc.mu.Unlock()
	f, r := it.Value, &it.Value.Report
	if len(f.Sightings) == 0 || len(r.Parts) == 0 {
		delete(svc.index, it.Key)
		return
	}
	s := Summary{
		SHA256:     it.Key,
		Verdict:    r.Verdict,
		Score:      r.Score,
		Family:     r.Family,
		MainReason: r.MainReason(),
		Size:       r.Parts[0].Size,
		TimesSeen:  f.TimesSeen,
		Last:       f.Sightings[0],
	}
	for _, p := range r.Parts {
		s.tlsh = cmp.Or(s.tlsh, p.TLSH)
	}
	svc.index[it.Key] = s
}

// keysToEvict returns the keys of the reports to delete once the index holds filesMax reports. It selects filesMax/20
// reports: those with the lowest scores, and among equal scores those seen least recently.
func (svc *Service) keysToEvict() (keys []string) {
	svc.mu.Lock()
	defer svc.mu.Unlock()
	if len(svc.index) < filesMax {
		return nil
	}
	byEvictionOrder := slices.SortedFunc(maps.Values(svc.index), func(a, b Summary) int {
		return cmp.Or(a.Score-b.Score, a.Last.At.Compare(b.Last.At))
	})
	for _, s := range byEvictionOrder[:filesMax/20] {
		keys = append(keys, s.SHA256)
	}
	return keys
}

// filterSummaries calls keep for every summary, and returns those that it accepts, most recently seen first.
func (svc *Service) filterSummaries(keep func(*Summary) bool) []Summary {
	svc.mu.Lock()
	defer svc.mu.Unlock()
	list := []Summary{}
	for _, s := range svc.index {
		if keep(&s) {
			list = append(list, s)
		}
	}
	slices.SortFunc(list, func(a, b Summary) int {
		return cmp.Or(b.Last.At.Compare(a.Last.At), cmp.Compare(a.SHA256, b.SHA256))
	})
	return list
}

// List returns the files that match f.
func (svc *Service) List(f Filter) Page {
	page := Page{Verdicts: map[string]int{}, AnalyzesTraffic: svc.cfg.Traffic, Missed: svc.Missed.Load()}
	text := strings.ToLower(f.Text)
	list := svc.filterSummaries(func(s *Summary) bool {
		page.Verdicts[s.Verdict]++
		if f.Verdict != "" && f.Verdict != s.Verdict {
			return false
		}
		if text == "" {
			return true
		}
		searchable := s.Last.Name + " " + s.Last.Where + " " + s.Family + " " + s.SHA256
		return strings.Contains(strings.ToLower(searchable), text)
	})
	page.Files, page.Total = paging.Slice(list, f.Offset, cmp.Or(f.Limit, paging.DefaultLimit))
	return page
}

// File returns the report of the one file whose SHA-256 begins with digest, with up to 20 similar files. It returns
// ErrUnknown if no file or several files match.
func (svc *Service) File(digest string) (File, error) {
	found := svc.filterSummaries(func(s *Summary) bool { return strings.HasPrefix(s.SHA256, strings.ToLower(digest)) })
	if len(found) != 1 {
		return File{}, ErrUnknown
	}
	f, _, err := svc.files.Get(svc.site, found[0].SHA256)
	similar := svc.filterSummaries(func(s *Summary) bool {
		return s.SHA256 != f.SHA256 && specimen.Distance(s.tlsh, found[0].tlsh) <= specimen.MaxSimilarDistance
	})
	f.Similar = similar[:min(len(similar), 20)]
	return f, err
}
