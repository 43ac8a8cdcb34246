package behavior

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"time"
	"unicode/utf8"

	"fengsui/analyze/alert"
	"fengsui/analyze/dnswatch"
	"fengsui/analyze/scenario"
	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/analyze/signature/address"
	"fengsui/capture/event"
	"fengsui/capture/pipeline"
	"fengsui/capture/source"
	"fengsui/node/siem/offline/logreader"
	files "fengsui/node/siem/offline/sigma"
)

// findingsMax bounds the findings of one trial run, which is a call of Try.
const findingsMax = 100_000

// Play sends the events of a capture, a log or a folder of logs to sink, and the packets of a capture to inspectors.
func Play(ctx context.Context, path string, sink pipeline.Sink, inspectors ...pipeline.Inspector) error {
	// A path that is not a valid capture is read as logs, unless its extension says that it should be a capture.
	if err := source.CheckPcapFile(path); err != nil {
		if strings.HasSuffix(path, ".pcap") || strings.HasSuffix(path, ".pcapng") {
			return err
		}
		return logreader.ReadLogs(path, sink.Event)
	}
	// Repairs compensate for faults that mirror ports and NIC offloading cause. A node enables all of them by default.
	p := pipeline.New(pipeline.Config{IgnoreChecksums: true, Repairs: pipeline.AllRepairs()}, inspectors, sink)
	defer p.Close()
	return p.Run(ctx, source.PcapFile(path, source.FileOptions{}))
}

// PlayAsNode is like Play, but treats application logs as a node does. It passes their JSON lines through the mapping
// packs, which convert a product's log fields to event fields.
func PlayAsNode(ctx context.Context, path string, sink pipeline.Sink) error {
	if source.CheckPcapFile(path) == nil || strings.Contains(filepath.Ext(path), "pcap") {
		return Play(ctx, path, sink)
	}
	return logreader.ReadLogsAsNode(path, sink.Event)
}

// Load reads scenarios, which are rules about behaviour over time, from files and folders. Without paths it returns the
// built-in scenarios.
func Load(paths []string, options rule.Options) (list []*scenario.Scenario, err error) {
	texts := []sigma.File{{Name: "shipped", Text: []byte(scenario.AllShipped)}}
	if len(paths) > 0 {
		texts, err = files.ReadRules(paths)
		if err != nil {
			return nil, err
		}
	}
	// Read appends to a list, which starts empty here. refused holds the reasons why scenarios were rejected.
	list, refused := Read(nil, texts, options)
	if len(refused) > 0 {
		return nil, errors.New(strings.Join(refused, "\n"))
	}
	return list, nil
}

// LoadModel reads the model that recognises algorithmically generated domain names from a file. It returns the built-in
// model if path is "".
func LoadModel(path string) (*dnswatch.Model, error) {
	if path == "" {
		return dnswatch.Shipped()
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	return dnswatch.ReadModel(text)
}

// Finding is an alert from a trial run.
type Finding struct {
	Time     time.Time `json:"time"`
	Scenario string    `json:"scenario"`
	Level    string    `json:"level"`
	Source   string    `json:"source,omitempty"`
	Target   string    `json:"target,omitempty"`
	Entity   string    `json:"entity,omitempty"`
	Why      string    `json:"why"`
}

// countingSink counts the events that it forwards.
type countingSink struct {
	pipeline.Sink
	events int
}

func (c *countingSink) Event(e *event.Event) {
	c.events++
	c.Sink.Event(e)
}

// Try plays the files at paths one after the other, and evaluates the scenarios in list on their events. It returns the
// findings and the number of events. If damaged records were left out, it returns these together with an error for
// which logreader.IsDamage is true.
func Try(
	ctx context.Context, list []*scenario.Scenario, homeNet string, paths []string,
) (found []Finding, events int, err error) {
	// inside reports whether an address belongs to the home network. The nil argument means that homeNet cannot refer
	// to rule variables.
	inside, err := address.HomeNetMatcher(homeNet, nil)
	if err != nil {
		return nil, 0, err
	}
	model, err := dnswatch.Shipped()
	if err != nil {
		return nil, 0, err
	}
	collectFinding := func(a *alert.Alert) {
		if len(found) < findingsMax {
			found = append(found, FindingOf(a))
		}
	}
	// Memory holds the counters and baselines that scenarios accumulate. A trial run starts with none.
	detector := scenario.NewDetector(list, scenario.Site{Inside: inside}, model, &scenario.Memory{})
	// NewJudge returns an evaluator that receives the events, and calls collectFinding for each alert.
	sink := countingSink{Sink: detector.NewJudge(collectFinding)}
	var damage []error
	for _, path := range paths {
		err := Play(ctx, path, &sink)
		if logreader.IsDamage(err) {
			damage = append(damage, err)
			err = nil
		}
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return nil, 0, err
		}
		if len(found) == findingsMax {
			return nil, 0, fmt.Errorf("%d alerts and more by the end of %s: narrow the scenarios", findingsMax, path)
		}
	}
	return found, sink.events, errors.Join(damage...)
}

// FindingOf converts an alert to a Finding.
func FindingOf(a *alert.Alert) Finding {
	f := Finding{
		Time:     a.Time,
		Scenario: a.Rule,
		Level:    a.Level().String(),
		Entity:   a.Entity,
		Why:      cmp.Or(strings.Join(a.Metadata[scenario.LabelWhy], "; "), a.Msg),
	}
	if a.Src.IsValid() {
		f.Source = a.Src.Addr().String()
	}
	if a.Dst.IsValid() {
		f.Target = a.Dst.Addr().String()
	}
	return f
}

// Verdict is a model's result for a domain name, or for a batch of them.
type Verdict struct {
	Name      string   `json:"name"` // for a batch, its first name
	Score     float64  `json:"score"`
	Generated bool     `json:"generated"`
	Reasons   []string `json:"reasons,omitempty"`
}

// ScoreNames scores the domain name in the first column of each line, and passes each verdict to show. If batches is
// true, every dnswatch.Batch consecutive names get one verdict with their mean score, as if one host had looked them
// up. ScoreNames returns the number of names in the incomplete last batch, which gets no verdict.
func ScoreNames(m *dnswatch.Model, text []byte, batches bool, show func(Verdict) error) (namesInBatch int, err error) {
	if !utf8.Valid(text) {
		return 0, errors.New("names are text in UTF-8, one a line: unpack or convert the file")
	}
	// NameAbove and BatchAbove are the scores above which a name or a batch counts as generated.
	batchSize, threshold := 1, m.NameAbove
	if batches {
		batchSize = dnswatch.Batch
		threshold = m.BatchAbove
	}
	var v Verdict
	for line := range strings.Lines(string(text)) {
		columns := strings.FieldsFunc(line, func(r rune) bool { return strings.ContainsRune(",;\" \t\r\n\ufeff", r) })
		// Skip empty lines, comments and a CSV header.
		if len(columns) == 0 || columns[0][0] == '#' || columns[0] == "domain" {
			continue
		}
		name := dnswatch.Split(columns[0])
		v.Name = cmp.Or(v.Name, columns[0])
		v.Score = v.Score + m.ScoreName(name)/float64(batchSize)
		namesInBatch = namesInBatch + 1
		if namesInBatch < batchSize {
			continue
		}
		v.Generated = v.Score > threshold
		v.Score = math.Round(v.Score*1000) / 1000
		if v.Generated && !batches {
			for _, f := range m.Reasons(name) {
				v.Reasons = append(v.Reasons, f.Name)
			}
		}
		if err := show(v); err != nil {
			return 0, err
		}
		v, namesInBatch = Verdict{}, 0
	}
	return namesInBatch, nil
}
