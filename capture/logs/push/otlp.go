package push

import (
	"encoding/base64"
	"encoding/hex"
	"strconv"
	"strings"

	common "go.opentelemetry.io/proto/otlp/common/v1"
	otlp "go.opentelemetry.io/proto/otlp/logs/v1"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"fengsui/capture/event"
)

// These constants limit the attributes of one log record. Attributes beyond the limits are dropped.
const (
	attributesMax     = 512
	attributePathMax  = 255 // bytes of the name prefix of nested attributes
	attributeDepthMax = 8
)

// readOTLPLogs reads an OTLP export request, which has the same layout as LogsData.
func readOTLPLogs(req *request) error {
	body, err := req.body.readAll()
	if err != nil {
		return err
	}
	var data otlp.LogsData
	if strings.HasPrefix(req.Header.Get("Content-Type"), "application/json") {
		// Before decoding, reserve the memory that the decoded request is estimated to need. nodeCost is the estimate
		// in bytes for each JSON object, and itemCost for each other value.
		objects, others := countJSON(body)
		if err := req.reservation.reserveMemory(len(body) + objects*nodeCost + others*itemCost); err != nil {
			return err
		}
		err = protojson.UnmarshalOptions{DiscardUnknown: true}.Unmarshal(body, &data)
	} else {
		var cost int
		// Estimate and reserve the memory for the protobuf form. The 0 is the initial nesting depth.
		cost, err = messageCost(body, data.ProtoReflect().Descriptor(), 0)
		if err != nil {
			return err
		}
		if err := req.reservation.reserveMemory(len(body) + cost); err != nil {
			return err
		}
		err = proto.Unmarshal(body, &data)
	}
	if err != nil {
		// The request could not be decoded as a whole, so decode it record by record and keep the valid records.
		if err := req.salvageOTLP(body, &data); err != nil {
			return err
		}
	}
	for _, resource := range data.GetResourceLogs() {
		// The resource's attributes and the scope's name are copied into every event. The copies count against a limit,
		// because a small request could otherwise expand greatly.
		sharedBytes := proto.Size(resource.GetResource())
		for _, scope := range resource.GetScopeLogs() {
			for _, record := range scope.GetLogRecords() {
				if err := req.chargeSharedLabels(sharedBytes + len(scope.GetScope().GetName())); err != nil {
					return err
				}
				// stageEvent builds an event with the callback, and adds it to the request's pending events.
				if err := req.stageEvent(func(e *event.Event) error {
					fillLogRecord(e, record)
					addAttributes(e, "", resource.GetResource().GetAttributes(), 0)
					e.Str(event.LogLogger, scope.GetScope().GetName())
					return nil
				}); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

func fillLogRecord(e *event.Event, r *otlp.LogRecord) {
	e.Time = int64(r.GetTimeUnixNano())
	if e.Time == 0 {
		e.Time = int64(r.GetObservedTimeUnixNano())
	}
	// A structured body becomes fields. setLineAndTime then picks the log line and the time from the body's JSON form.
	// Any other body is the log line itself. Each argument 0 is the initial nesting depth.
	if body, isStructured := r.GetBody().GetValue().(*common.AnyValue_KvlistValue); isStructured {
		addAttributes(e, "", body.KvlistValue.GetValues(), 0)
		setLineAndTime(e, appendJSON(nil, r.GetBody(), 0))
	} else {
		addAttribute(e, event.EventOriginal.String(), r.GetBody(), 0)
	}
	e.Str(event.LogLevel, r.GetSeverityText())
	e.Str(event.TraceID, formatID(r.GetTraceId()))
	e.Str(event.SpanID, formatID(r.GetSpanId()))
	addAttributes(e, "", r.GetAttributes(), 0)
}

// formatID returns a trace or span ID in hexadecimal. In JSON the ID is already hexadecimal, but the library decodes it
// as Base64. That turns the 32 digits of a trace ID into 24 bytes, and the 16 digits of a span ID into 12 bytes. For
// these two lengths, encoding as Base64 restores the original digits.
func formatID(b []byte) string {
	if len(b) == 24 || len(b) == 12 {
		return base64.StdEncoding.EncodeToString(b)
	}
	return hex.EncodeToString(b)
}

// addAttributes adds a list of attributes to e as fields. path is the prefix of their names and depth is their nesting
// depth. At the top level, these are "" and 0.
func addAttributes(e *event.Event, path string, list []*common.KeyValue, depth int) {
	for _, a := range list {
		if len(e.Fields()) < attributesMax {
			addAttribute(e, path+a.GetKey(), a.GetValue(), depth)
		}
	}
}

// addAttribute adds one attribute to e. senderFieldName maps names that the node reserves to other fields, so that a
// sender cannot set the reserved ones.
func addAttribute(e *event.Event, name string, v *common.AnyValue, depth int) {
	switch v := v.GetValue().(type) {
	case *common.AnyValue_StringValue:
		e.Str(senderFieldName(e, name), v.StringValue)
	case *common.AnyValue_BoolValue:
		e.Bool(senderFieldName(e, name), v.BoolValue)
	case *common.AnyValue_IntValue:
		e.Int(senderFieldName(e, name), v.IntValue)
	case *common.AnyValue_DoubleValue:
		e.Float(senderFieldName(e, name), v.DoubleValue)
	case *common.AnyValue_BytesValue:
		e.Str(senderFieldName(e, name), base64.StdEncoding.EncodeToString(v.BytesValue))
	case *common.AnyValue_KvlistValue:
		if depth < attributeDepthMax && len(name) < attributePathMax {
			addAttributes(e, name+".", v.KvlistValue.GetValues(), depth+1)
		}
	case *common.AnyValue_ArrayValue:
		var texts []string
		for _, item := range v.ArrayValue.GetValues() {
			texts = append(texts, formatValue(item))
		}
		e.Strs(senderFieldName(e, name), texts)
	}
}

// formatValue returns the text form of a list item.
func formatValue(v *common.AnyValue) string {
	switch v := v.GetValue().(type) {
	case *common.AnyValue_StringValue:
		return v.StringValue
	case *common.AnyValue_BoolValue:
		return strconv.FormatBool(v.BoolValue)
	case *common.AnyValue_IntValue:
		return strconv.FormatInt(v.IntValue, 10)
	case *common.AnyValue_DoubleValue:
		return strconv.FormatFloat(v.DoubleValue, 'g', -1, 64)
	}
	text, err := protojson.Marshal(v)
	if err != nil {
		return ""
	}
	return string(text)
}
