package child

import (
	"encoding/binary"
	"errors"
	"slices"
	"time"

	"github.com/VictoriaMetrics/VictoriaLogs/lib/logstorage"
	"github.com/VictoriaMetrics/VictoriaMetrics/lib/bytesutil"
)

// These constants mirror the row encoding of VictoriaLogs, and its estimate of a row's size as JSON. An encoded row
// holds a tenant ID, the tags of its log stream, a timestamp, the number of fields, and each field's name and value.
const (
	tenantBytes, timeBytes = 8, 8
	fieldsMax              = 2000

	rowOverhead   = len("{}\n") + len(`"_time":""`) + len(time.RFC3339Nano)
	fieldOverhead = len(`,"":""`)
	messageName   = "_msg"
)

var errRow = errors.New("it is cut off or damaged")

// measureRow finds the stream tags and the end of the first row of src without decoding its fields. size equals
// logstorage.EstimatedJSONRowLen of the row. If the row has no message field, size includes a default message of
// defaultMsgBytes bytes.
func measureRow(src []byte, defaultMsgBytes int) (tags []byte, size int, rest []byte, ok bool) {
	if len(src) < tenantBytes {
		return nil, 0, nil, false
	}
	tags, rest, ok = cutText(src[tenantBytes:])
	if !ok || len(rest) < timeBytes {
		return nil, 0, nil, false
	}
	count, n := binary.Uvarint(rest[timeBytes:])
	if n <= 0 || count > fieldsMax {
		return nil, 0, nil, false
	}
	size = rowOverhead
	rest = rest[timeBytes+n:]
	for range count {
		var name, value []byte
		name, rest, ok = cutText(rest)
		if ok {
			value, rest, ok = cutText(rest)
		}
		if !ok {
			return nil, 0, nil, false
		}
		nameBytes := len(name)
		// An empty name also stands for the message field. A row with that field needs no default message.
		if nameBytes == 0 || string(name) == messageName {
			nameBytes = len(messageName)
			defaultMsgBytes = 0
		}
		if len(value) > 0 {
			size += fieldOverhead + nameBytes + len(value)
		}
	}
	if defaultMsgBytes > 0 {
		size += fieldOverhead + len(messageName) + defaultMsgBytes
	}
	return tags, size, rest, true
}

// decodeRow decodes the first row of src, which measureRow has accepted. The row refers to src. If it has no message,
// defaultMsg becomes its first field. That keeps the fields sorted, whereas the engine would append the message.
func decodeRow(row *logstorage.InsertRow, src []byte, defaultMsg string) (rest []byte) {
	row.TenantID.AccountID = binary.BigEndian.Uint32(src)
	row.TenantID.ProjectID = binary.BigEndian.Uint32(src[4:])
	tags, rest, _ := cutText(src[tenantBytes:])
	row.StreamTagsCanonical = bytesutil.ToUnsafeString(tags)
	row.Timestamp = int64(binary.BigEndian.Uint64(rest))
	count, n := binary.Uvarint(rest[timeBytes:])
	rest = rest[timeBytes+n:]
	fields := append(row.Fields[:0], logstorage.Field{Value: defaultMsg})
	hasMessage := false
	for range count {
		var name, value []byte
		name, rest, _ = cutText(rest)
		value, rest, _ = cutText(rest)
		if !hasMessage && (len(name) == 0 || string(name) == messageName) {
			hasMessage = true
			fields = slices.Delete(fields, 0, 1) // cheap, because the message mostly comes first
		}
		fields = append(fields, logstorage.Field{
			Name:  bytesutil.ToUnsafeString(name),
			Value: bytesutil.ToUnsafeString(value),
		})
	}
	row.Fields = fields
	return rest
}

// cutText splits off a length-prefixed value.
func cutText(src []byte) (text, rest []byte, ok bool) {
	// Most lengths take one byte.
	if len(src) > 0 && src[0] < 0x80 && int(src[0]) < len(src) {
		end := 1 + int(src[0])
		return src[1:end], src[end:], true
	}
	size, n := binary.Uvarint(src)
	if n <= 0 || size > uint64(len(src)-n) {
		return nil, nil, false
	}
	return src[n:][:size], src[n:][size:], true
}
