package push

import (
	"encoding/base64"
	"math"
	"strconv"

	common "go.opentelemetry.io/proto/otlp/common/v1"

	"fengsui/capture/jsontext"
)

// appendJSON appends an OTLP log body as the JSON that its sender would have written to a file. Values that are nested
// too deeply become null.
func appendJSON(dst []byte, v *common.AnyValue, depth int) []byte {
	if depth > attributeDepthMax {
		return append(dst, "null"...)
	}
	switch value := v.GetValue().(type) {
	case *common.AnyValue_StringValue:
		return jsontext.Text(dst, value.StringValue)
	case *common.AnyValue_BytesValue:
		return jsontext.Text(dst, base64.StdEncoding.EncodeToString(value.BytesValue))
	case *common.AnyValue_BoolValue, *common.AnyValue_IntValue:
		return append(dst, formatValue(v)...)
	case *common.AnyValue_DoubleValue:
		if !math.IsNaN(value.DoubleValue) && !math.IsInf(value.DoubleValue, 0) {
			return strconv.AppendFloat(dst, value.DoubleValue, 'f', -1, 64)
		}
	case *common.AnyValue_ArrayValue:
		dst = append(dst, '[')
		for i, item := range value.ArrayValue.GetValues() {
			if i > 0 {
				dst = append(dst, ',')
			}
			dst = appendJSON(dst, item, depth+1)
		}
		return append(dst, ']')
	case *common.AnyValue_KvlistValue:
		dst = append(dst, '{')
		for i, pair := range value.KvlistValue.GetValues() {
			if i > 0 {
				dst = append(dst, ',')
			}
			dst = appendJSON(append(jsontext.Text(dst, pair.GetKey()), ':'), pair.GetValue(), depth+1)
		}
		return append(dst, '}')
	}
	return append(dst, "null"...)
}
