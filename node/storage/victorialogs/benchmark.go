package victorialogs

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"fengsui/capture/event"
)

// This file supports benchmarks that measure this package's overhead over the engine (VictoriaLogs itself).

// EncodeInsert returns the request body that Insert would send for a batch.
func (s *Store) EncodeInsert(c event.Class, b *event.Batch) []byte {
	r := s.clients[c].encodeRange(b, 0, b.Len())
	defer s.clients[c].encoders.Put(r)
	return bytes.Clone(r.bytes)
}

// RawRequest sends a request to the engine and discards the response. A request without a body is a search, with form
// as its parameters. A request with a body is an insert, for which form is replaced by the protocol version.
func (s *Store) RawRequest(ctx context.Context, c event.Class, path string, form url.Values, body []byte) error {
	if body != nil {
		form = url.Values{"version": {protocolVersion}}
	}
	return s.clients[c].callAndDiscard(ctx, path, form, body)
}

// Metric reads one of the engine's own metrics. All but engine_cpu_seconds_total are up to a second old.
func (s *Store) Metric(ctx context.Context, c event.Class, name string) (float64, error) {
	body, err := s.clients[c].call(ctx, "/metrics", nil, nil)
	if err != nil {
		return 0, err
	}
	defer body.Close()
	for lines := bufio.NewScanner(body); lines.Scan(); {
		if value, ok := strings.CutPrefix(lines.Text(), name+" "); ok {
			return strconv.ParseFloat(value, 64)
		}
	}
	return 0, fmt.Errorf("the engine has no metric %q", name)
}
