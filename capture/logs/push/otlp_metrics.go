package push

import (
	"errors"
	"fmt"
	"math"
	"net/http"
	"strings"
	"time"

	common "go.opentelemetry.io/proto/otlp/common/v1"
	metrics "go.opentelemetry.io/proto/otlp/metrics/v1"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"fengsui/capture/event"
)

// DatasetMetric is the event.dataset of telemetry: one event for each data point. The store keeps every dataset in
// streams of its own.
const DatasetMetric = "metric"

var (
	errNoName  = errors.New("the metric has no name")
	errNoValue = errors.New("the data point has no finite value")
)

// dataPoint has the methods that the data points of all metric types share.
type dataPoint interface {
	GetAttributes() []*common.KeyValue
	GetTimeUnixNano() uint64
	GetFlags() uint32
}

// distribution is a data point of a histogram or a summary. Its buckets and quantiles are not stored.
type distribution interface {
	GetCount() uint64
	GetSum() float64
}

func isJSONRequest(req *request) bool {
	return strings.HasPrefix(req.Header.Get("Content-Type"), "application/json")
}

// readOTLPMetrics reads an OTLP export request, which has the same layout as MetricsData. An invalid data point does
// not affect the others.
func readOTLPMetrics(req *request) error {
	var data metrics.MetricsData
	if err := req.decodeMetrics(&data); err != nil {
		return err
	}
	var firstErr error
	for i, resource := range data.GetResourceMetrics() {
		sharedBytes := proto.Size(resource.GetResource())
		for j, scope := range resource.GetScopeMetrics() {
			for k, m := range scope.GetMetrics() {
				for n, p := range pointsOf(m) {
					// This flag marks the end of a series, and the point has no value.
					if p.GetFlags()&uint32(metrics.DataPointFlags_DATA_POINT_FLAGS_NO_RECORDED_VALUE_MASK) != 0 {
						continue
					}
					// The resource's attributes and the metric's name and unit are repeated in the event of every data
					// point. The request has a limit on such repeated bytes.
					if err := req.chargeSharedLabels(sharedBytes + len(m.GetName()) + len(m.GetUnit())); err != nil {
						return err
					}
					pointErr := fillDataPoint(&req.staged.scratch, m, p, resource.GetResource().GetAttributes())
					if pointErr == nil {
						if err := req.stageDataPoint(); err != nil {
							return err
						}
						continue
					}
					req.rejected++
					if firstErr == nil {
						firstErr = fmt.Errorf("resourceMetrics[%d].scopeMetrics[%d].metrics[%d].dataPoints[%d]: %w", i,
							j, k, n, pointErr)
					}
					// Count the invalid point against its sender. The request's first error serves as the sample.
					req.sender.Malformed("metric", []byte(firstErr.Error()), time.Now())
				}
			}
		}
	}
	if req.accepted == 0 && firstErr != nil {
		return fmt.Errorf("%w: %w", errMalformed, firstErr)
	}
	return nil
}

// decodeMetrics decodes the body into data. It first reserves the memory that the decoder will need.
func (re *request) decodeMetrics(data *metrics.MetricsData) error {
	body, err := re.body.readAll()
	if err != nil {
		return err
	}
	decode, decodedBytes := proto.Unmarshal, 0
	if isJSONRequest(re) {
		objects, others := countJSON(body)
		decode = protojson.UnmarshalOptions{DiscardUnknown: true}.Unmarshal
		// nodeCost and itemCost are the estimated bytes of memory for a decoded object and for any other value.
		decodedBytes = objects*nodeCost + others*itemCost
	} else {
		decodedBytes, err = messageCost(body, data.ProtoReflect().Descriptor(), 0 /* depth */)
		if err != nil {
			return err
		}
		decodedBytes += 8 * len(body) // a packed bucket count of one byte becomes eight
	}
	if err := re.reservation.reserveMemory(len(body) + decodedBytes); err != nil {
		return err
	}
	if err := decode(body, data); err != nil {
		return fmt.Errorf("%w: %w", errMalformed, err)
	}
	return nil
}

func pointsOf(m *metrics.Metric) (list []dataPoint) {
	list = appendPoints(list, m.GetGauge().GetDataPoints())
	list = appendPoints(list, m.GetSum().GetDataPoints())
	list = appendPoints(list, m.GetHistogram().GetDataPoints())
	list = appendPoints(list, m.GetExponentialHistogram().GetDataPoints())
	return appendPoints(list, m.GetSummary().GetDataPoints())
}

func appendPoints[P dataPoint](list []dataPoint, points []P) []dataPoint {
	for _, p := range points {
		list = append(list, p)
	}
	return list
}

// fillDataPoint resets e and fills it from a data point.
func fillDataPoint(e *event.Event, m *metrics.Metric, p dataPoint, resourceAttrs []*common.KeyValue) error {
	if m.GetName() == "" {
		return errNoName
	}
	e.Reset(DatasetMetric, time.Time{})
	e.Class = event.ClassLog
	e.Time = int64(p.GetTimeUnixNano())
	e.Str(event.EventKind, DatasetMetric)
	e.Str(e.Name("metric.name"), m.GetName())
	e.Str(e.Name("metric.unit"), m.GetUnit())
	if err := addValue(e, p); err != nil {
		return err
	}
	// The arguments "labels." and 0 are the prefix of the field names and the initial nesting depth.
	addAttributes(e, "labels.", p.GetAttributes(), 0)
	for i, a := range resourceAttrs {
		prefix := ""
		// A resource attribute named metric.* or event.* gets a prefix, so that it is not mistaken for one of the data
		// point's own fields.
		if family, _, _ := strings.Cut(a.GetKey(), "."); family == "metric" || family == "event" {
			prefix = "labels."
		}
		addAttributes(e, prefix, resourceAttrs[i:i+1], 0)
	}
	// Remove the fields under "fengsui.", which only the node may set.
	e.RemoveReservedFields()
	return nil
}

func addValue(e *event.Event, p dataPoint) error {
	if d, ok := p.(distribution); ok {
		e.Uint(e.Name("metric.count"), d.GetCount())
		e.Float(e.Name("metric.sum"), d.GetSum())
		return nil
	}
	// Every data point that is not a distribution is a number.
	number, _ := p.(*metrics.NumberDataPoint)
	switch v := number.GetValue().(type) {
	case *metrics.NumberDataPoint_AsInt:
		e.Int(e.Name("metric.value"), v.AsInt)
		return nil
	case *metrics.NumberDataPoint_AsDouble:
		if !math.IsNaN(v.AsDouble) && !math.IsInf(v.AsDouble, 0) {
			e.Float(e.Name("metric.value"), v.AsDouble)
			return nil
		}
	}
	return errNoValue
}

// stageDataPoint adds the scratch event to the request's staged events, which wait in memory until the whole request
// has been read. It reserves memory for the event's size plus logCost, a fixed overhead per event. The event keeps its
// dataset, DatasetMetric.
func (re *request) stageDataPoint() error {
	before := re.staged.events.Size()
	re.staged.events.Add(&re.staged.scratch)
	re.accepted++
	return re.reservation.reserveMemory(logCost + re.staged.events.Size() - before)
}

// respondOTLPMetrics is like respondOTLP, except for one field name in the JSON response.
func respondOTLPMetrics(w http.ResponseWriter, req *request) {
	if req.rejected == 0 || !isJSONRequest(req) {
		respondOTLP(w, req)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	fmt.Fprintf(w,
		`{"partialSuccess":{"rejectedDataPoints":"%d","errorMessage":"data points without a name or a finite value"}}`,
		req.rejected)
}
