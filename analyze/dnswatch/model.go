package dnswatch

import (
	"bytes"
	"compress/gzip"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"

	"fengsui/analyze/ml"
)

const (
	// Batch is the number of one host's names that are evaluated together.
	Batch = 20
	// scoreMax limits scores in both directions, so that no single name decides a batch.
	scoreMax   = 8
	modelMax   = 8 << 20
	reasonsMax = 3
)

// Model distinguishes machine-generated domain names from names that people chose. Spelling measures the features of a
// name, and Forest scores them. The model's JSON form is a policy document of the kind "model".
type Model struct {
	ml.Forest
	Spelling
	NameAbove  float64 `json:"name_above"`  // a name with a higher score counts as generated
	BatchAbove float64 `json:"batch_above"` // the same threshold for the mean score of a Batch
}

//go:embed names.json.gz
var embeddedModel []byte

// Shipped returns the embedded model. It is decompressed on first use.
var Shipped = sync.OnceValues(func() (*Model, error) { return ReadModel(embeddedModel) })

// ReadModel parses a model, plain or compressed with gzip.
func ReadModel(text []byte) (*Model, error) {
	var in io.Reader = bytes.NewReader(text)
	if packed, err := gzip.NewReader(bytes.NewReader(text)); err == nil {
		in = packed
	}
	m := &Model{}
	if err := json.NewDecoder(io.LimitReader(in, modelMax)).Decode(m); err != nil {
		return nil, fmt.Errorf("a model is JSON of at most %d MiB: %w", modelMax>>20, err)
	}
	if !m.isComplete() ||
		!slices.EqualFunc(m.Features, Features[:], func(name string, f Feature) bool { return name == f.Name }) {
		return nil, errors.New(
			"the model does not have the features that this version measures: train it again with `make model`")
	}
	if err := m.Check(); err != nil {
		return nil, fmt.Errorf("read the model: %w", err)
	}
	return m, nil
}

// ScoreName returns the log odds that a name was generated. It returns the minimum score for a name that is not
// [Name.IsScorable].
func (m *Model) ScoreName(n Name) float64 {
	if !n.IsScorable() {
		return -scoreMax
	}
	x := m.Measure(n)
	return min(max(m.Score(x[:]), -scoreMax), scoreMax)
}

// FailedBatchThreshold returns the threshold for a batch of names that do not exist. Harmless names of that kind are
// typos, so they look odder than the names with which BatchAbove was calibrated.
func (m *Model) FailedBatchThreshold() float64 { return (m.BatchAbove + m.NameAbove) / 2 }

// Reasons lists the features that raise a name's score most, strongest first.
func (m *Model) Reasons(n Name) (list []Feature) {
	if !n.IsScorable() {
		return nil
	}
	x := m.Measure(n)
	contributions := m.Explain(x[:])
	for len(list) < reasonsMax && slices.Max(contributions) > 0 {
		i := slices.Index(contributions, slices.Max(contributions))
		list = append(list, Features[i])
		contributions[i] = 0
	}
	return list
}
