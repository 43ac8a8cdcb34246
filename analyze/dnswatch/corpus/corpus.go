// Package corpus reads labelled domain names and parts them, the same way for training and for measuring, so that nothing is measured on what it has learnt.
// README.md lists where the names come from.
package corpus

import (
	"compress/gzip"
	"encoding/csv"
	"fmt"
	"hash/crc32"
	"maps"
	"math/rand/v2"
	"os"
	"slices"

	"fengsui/analyze/dnswatch"
)

// Lists are names by their source: a family of malware, or a list of ordinary names.
type Lists map[string][]string

// Sources returns the keys in order.
func (l Lists) Sources() []string { return slices.Sorted(maps.Keys(l)) }

// All returns the names of all sources.
func (l Lists) All() (names []string) {
	for _, source := range l.Sources() {
		names = append(names, l[source]...)
	}
	return names
}

// Corpus is names in their parts.
type Corpus struct {
	// Ordinary names go by their registered label: 55, 20 and 25 in a hundred.
	Train, Calibrate, Test Lists
	// Families go whole: those that join words of a dictionary stand apart, and of the others every third by the alphabet is left out of training.
	Trained, LeftOut, Dictionary Lists
}

// Read reads a packed CSV file with the columns domain, label (dga or benign) and source.
func Read(path string) (*Corpus, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	text, err := gzip.NewReader(f)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	table := csv.NewReader(text)
	table.FieldsPerRecord = 3
	rows, err := table.ReadAll()
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	c := &Corpus{Lists{}, Lists{}, Lists{}, Lists{}, Lists{}, Lists{}}
	for _, row := range rows {
		if part := c.partitionFor(row[0], row[1], row[2]); part != nil {
			part[row[2]] = append(part[row[2]], row[0])
		}
	}
	for i, family := range c.Trained.Sources() {
		if i%3 == 2 {
			c.LeftOut[family] = c.Trained[family]
			delete(c.Trained, family)
		}
	}
	return c, nil
}

func (c *Corpus) partitionFor(name, label, source string) Lists {
	switch percentile := crc32.ChecksumIEEE([]byte(dnswatch.Split(name).Label)) % 100; {
	case label == "dga" && slices.Contains([]string{"gozi", "nymaim2", "suppobox"}, source):
		return c.Dictionary
	case label == "dga":
		return c.Trained
	case label != "benign":
		return nil
	case percentile < 55:
		return c.Train
	case percentile < 75:
		return c.Calibrate
	}
	return c.Test
}

// Scores judges each name.
func Scores(names []string, score func(dnswatch.Name) float64) []float64 {
	scores := make([]float64, len(names))
	for i, name := range names {
		scores[i] = score(dnswatch.Split(name))
	}
	return scores
}

// Batches returns the mean scores of a thousand hosts for each source. A host asks for a batch of names, all of that source.
func (l Lists) Batches(score func(dnswatch.Name) float64) (means []float64) {
	rng := rand.New(rand.NewPCG(1, 1))
	for _, source := range l.Sources() {
		scores := Scores(l[source], score)
		n := min(dnswatch.Batch, len(scores))
		for range 1000 {
			sum := 0.0
			for i := range n {
				k := i + rng.IntN(len(scores)-i)
				scores[i], scores[k] = scores[k], scores[i]
				sum += scores[i]
			}
			means = append(means, sum/float64(n))
		}
	}
	return means
}

// Threshold returns the score that at most a share of scores exceed.
func Threshold(scores []float64, share float64) float64 {
	return slices.Sorted(slices.Values(scores))[len(scores)-1-int(share*float64(len(scores)))]
}
