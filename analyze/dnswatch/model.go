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
	// Batch is how many names of one host are judged together.
	Batch = 20
	// scoreMax bounds scores both ways, so that no single name decides about a batch.
	scoreMax   = 8
	modelMax   = 8 << 20
	reasonsMax = 3
)

// Model tells generated names from those that people chose. As JSON it is a document of the kind "model".
type Model struct {
	ml.Forest
	Spelling
	NameAbove  float64 `json:"name_above"`  // a name that scores more is taken for generated
	BatchAbove float64 `json:"batch_above"` // the same for the mean of a Batch
}

//go:embed names.json.gz
var embeddedModel []byte

// Shipped returns the model that comes with the program. It is unpacked when it is first asked for.
var Shipped = sync.OnceValues(func() (*Model, error) { return ReadModel(embeddedModel) })

// ReadModel reads a model, plain or packed with gzip.
func ReadModel(text []byte) (*Model, error) {
	var in io.Reader = bytes.NewReader(text)
	if packed, err := gzip.NewReader(bytes.NewReader(text)); err == nil {
		in = packed
	}
	m := &Model{}
	if err := json.NewDecoder(io.LimitReader(in, modelMax)).Decode(m); err != nil {
		return nil, fmt.Errorf("a model is JSON of at most %d MiB: %w", modelMax>>20, err)
	}
	if !m.isComplete() || !slices.EqualFunc(m.Features, Features[:], func(name string, f Feature) bool { return name == f.Name }) {
		return nil, errors.New("the model does not have the features that this version measures: train it again with `make model`")
	}
	if err := m.Check(); err != nil {
		return nil, fmt.Errorf("read the model: %w", err)
	}
	return m, nil
}

// ScoreName returns the log odds that a name was generated; the lowest there are for one that is not [Name.Spelt].
func (m *Model) ScoreName(n Name) float64 {
	if !n.Spelt() {
		return -scoreMax
	}
	x := m.Measure(n)
	return min(max(m.Score(x[:]), -scoreMax), scoreMax)
}

// FailingAbove is the threshold for a batch of names that do not exist. The harmless ones among those are mistyped, and so look odder than the names by which
// BatchAbove was set.
func (m *Model) FailingAbove() float64 { return (m.BatchAbove + m.NameAbove) / 2 }

// Reasons lists the features that speak most against a name, the strongest first.
func (m *Model) Reasons(n Name) (list []Feature) {
	if !n.Spelt() {
		return nil
	}
	x := m.Measure(n)
	shares := m.Explain(x[:])
	for len(list) < reasonsMax && slices.Max(shares) > 0 {
		i := slices.Index(shares, slices.Max(shares))
		list, shares[i] = append(list, Features[i]), 0
	}
	return list
}
