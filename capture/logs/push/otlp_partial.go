package push

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/valyala/fastjson"
	common "go.opentelemetry.io/proto/otlp/common/v1"
	otlp "go.opentelemetry.io/proto/otlp/logs/v1"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

// salvageOTLP decodes a request record by record, after decoding it as a whole has failed. It counts the records that
// cannot be decoded.
func (re *request) salvageOTLP(body []byte, data *otlp.LogsData) error {
	data.Reset()
	read := re.salvageProtobuf
	if strings.HasPrefix(re.Header.Get("Content-Type"), "application/json") {
		// Reserve memory for the copies of the text that salvageJSON makes, and for each parsed JSON value.
		objects, others := countJSON(body)
		if err := re.reservation.reserveMemory(2*len(body) + (objects+others)*nodeCost); err != nil {
			return err
		}
		read = re.salvageJSON
	}
	if err := read(body, data); err != nil {
		return fmt.Errorf("%w: OTLP: %w", errMalformed, err)
	}
	return nil
}

// salvageJSON removes the log records that cannot be decoded from the JSON text, and decodes the rest into data.
func (re *request) salvageJSON(body []byte, data *otlp.LogsData) error {
	v, err := fastjson.ParseBytes(body)
	if err != nil {
		return err
	}
	lenient := protojson.UnmarshalOptions{DiscardUnknown: true}
	for _, resource := range v.GetArray("resourceLogs") {
		for _, scope := range resource.GetArray("scopeLogs") {
			validRecords := []byte{'['}
			for _, record := range scope.GetArray("logRecords") {
				recordJSON := record.MarshalTo(nil)
				if lenient.Unmarshal(recordJSON, &otlp.LogRecord{}) != nil {
					re.countMalformed("OTLP", recordJSON)
					continue
				}
				if len(validRecords) > 1 {
					validRecords = append(validRecords, ',')
				}
				validRecords = append(validRecords, recordJSON...)
			}
			list, err := fastjson.ParseBytes(append(validRecords, ']'))
			if err != nil {
				return err
			}
			if scope.Type() == fastjson.TypeObject {
				scope.Set("logRecords", list)
			}
		}
	}
	return lenient.Unmarshal(v.MarshalTo(nil), data)
}

// salvageProtobuf decodes the message one log record at a time. It descends by field number: resource_logs (1),
// scope_logs (2), log_records (2).
func (re *request) salvageProtobuf(body []byte, data *otlp.LogsData) error {
	return unmarshalExcept(body, data, 1, func(resourceBytes []byte) error {
		resource := &otlp.ResourceLogs{}
		data.ResourceLogs = append(data.ResourceLogs, resource)
		return unmarshalExcept(resourceBytes, resource, 2, func(scopeBytes []byte) error {
			scope := &otlp.ScopeLogs{}
			resource.ScopeLogs = append(resource.ScopeLogs, scope)
			return unmarshalExcept(scopeBytes, scope, 2, func(recordBytes []byte) error {
				if record, err := decodeRecord(recordBytes); err == nil {
					scope.LogRecords = append(scope.LogRecords, record)
				} else {
					re.countMalformed("OTLP", recordBytes)
				}
				return nil
			})
		})
	})
}

// decodeRecord decodes a log record. It reads the record's body (field 5) and the body's string_value (field 1) by
// hand, in order to accept text that is not UTF-8, as a collector sends for a file in GBK.
func decodeRecord(recordBytes []byte) (*otlp.LogRecord, error) {
	r := &otlp.LogRecord{}
	return r, unmarshalExcept(recordBytes, r, 5, func(bodyBytes []byte) error {
		r.Body = &common.AnyValue{}
		return unmarshalExcept(bodyBytes, r.GetBody(), 1, func(text []byte) error {
			r.Body.Value = &common.AnyValue_StringValue{StringValue: string(text)}
			return nil
		})
	})
}

// unmarshalExcept decodes all fields of a message into m, except for the given field, whose values it passes to each.
func unmarshalExcept(b []byte, m proto.Message, field protowire.Number, each func([]byte) error) error {
	for len(b) > 0 {
		number, wireType, size := protowire.ConsumeField(b)
		if size < 0 {
			return errors.New("a field is cut off")
		}
		var err error
		if number == field && wireType == protowire.BytesType {
			// b[:size] holds just this field, so forEachProtoField only strips its tag and length.
			err = forEachProtoField(b[:size], func(_ protowire.Number, text []byte, _ uint64) error {
				return each(text)
			})
		} else {
			err = proto.UnmarshalOptions{Merge: true}.Unmarshal(b[:size], m)
		}
		if err != nil {
			return err
		}
		b = b[size:]
	}
	return nil
}

// respondOTLP writes the response to an OTLP request. It reports skipped records as a partial success, so that the
// client does not retry. In protobuf, that is the message partial_success (field 1), with rejected_log_records (field
// 1) and error_message (field 2).
func respondOTLP(w http.ResponseWriter, req *request) {
	const reason = "records could not be decoded"
	contentType := req.Header.Get("Content-Type")
	w.Header().Set("Content-Type", contentType)
	// A complete success in protobuf is an empty message, so nothing is written for it.
	switch asJSON := strings.HasPrefix(contentType, "application/json"); {
	case asJSON && req.rejected == 0:
		_, _ = io.WriteString(w, "{}")
	case asJSON:
		fmt.Fprintf(w, `{"partialSuccess":{"rejectedLogRecords":"%d","errorMessage":%q}}`, req.rejected, reason)
	case req.rejected > 0:
		partial := protowire.AppendVarint(protowire.AppendTag(nil, 1, protowire.VarintType), uint64(req.rejected))
		partial = protowire.AppendString(protowire.AppendTag(partial, 2, protowire.BytesType), reason)
		_, _ = w.Write(protowire.AppendBytes(protowire.AppendTag(nil, 1, protowire.BytesType), partial))
	}
}
