// Package corpus reads labelled domain names and partitions them in the same way for training and for evaluation, so
// that a model is never evaluated on its training data. README.md lists the sources of the names.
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

// Lists maps each source, a malware family or a list of benign names, to its names.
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

// Corpus holds the partitions of the names.
type Corpus struct {
	// Train, Calibrate and Test hold 55%, 20% and 25% of the benign names. A hash of the registered DNS label
	// ("example" in www.example.com) selects the partition.
	Train, Calibrate, Test Lists
	// Trained, LeftOut and Dictionary hold the names that malware generates, by family. A family is never split.
	// Dictionary has the families that build names from dictionary words. Of the other families, every third in
	// alphabetical order goes to LeftOut and is not used for training. The rest are used for training, and go to
	// Trained.
	Trained, LeftOut, Dictionary Lists
}

// Read reads a gzip-compressed CSV file with the columns domain, class and source. The class is "benign", or "dga" for
// a name from a domain generation algorithm.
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
	c := &Corpus{
		Train: Lists{}, Calibrate: Lists{}, Test: Lists{},
		Trained: Lists{}, LeftOut: Lists{}, Dictionary: Lists{},
	}
	for _, row := range rows {
		name, class, source := row[0], row[1], row[2]
		if partition := c.partitionFor(name, class, source); partition != nil {
			partition[source] = append(partition[source], name)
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

// partitionFor returns the partition for a row of the CSV file, or nil if its class is neither dga nor benign.
func (c *Corpus) partitionFor(name, class, source string) Lists {
	switch percentile := crc32.ChecksumIEEE([]byte(dnswatch.Split(name).Label)) % 100; {
	case class == "dga" && slices.Contains([]string{"gozi", "nymaim2", "suppobox"}, source):
		return c.Dictionary
	case class == "dga":
		return c.Trained
	case class != "benign":
		return nil
	case percentile < 55:
		return c.Train
	case percentile < 75:
		return c.Calibrate
	}
	return c.Test
}

// Scores returns the score of each name.
func Scores(names []string, score func(dnswatch.Name) float64) []float64 {
	scores := make([]float64, len(names))
	for i, name := range names {
		scores[i] = score(dnswatch.Split(name))
	}
	return scores
}

// Batches returns the mean scores of a thousand simulated hosts for each source. Each host queries one batch of names
// from that source. A batch is the number of names that the detector evaluates together.
func (l Lists) Batches(score func(dnswatch.Name) float64) (means []float64) {
	rng := rand.New(rand.NewPCG(1, 1))
	for _, source := range l.Sources() {
		scores := Scores(l[source], score)
		n := min(dnswatch.Batch, len(scores))
		for range 1000 {
			sum := 0.0
			for i := range n {
				// Draw n scores without replacement, by a partial Fisher-Yates shuffle.
				k := i + rng.IntN(len(scores)-i)
				scores[i], scores[k] = scores[k], scores[i]
				sum += scores[i]
			}
			means = append(means, sum/float64(n))
		}
	}
	return means
}

// Threshold returns the score that at most the given fraction of scores exceed.
func Threshold(scores []float64, fraction float64) float64 {
	sorted := slices.Sorted(slices.Values(scores))
	allowedAbove := int(fraction * float64(len(scores)))
	return sorted[len(sorted)-1-allowedAbove]
}
