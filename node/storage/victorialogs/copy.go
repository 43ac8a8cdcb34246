package victorialogs

import (
	"context"
	"encoding/binary"
	"fmt"
	"net/url"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/node/storage/eventstore/logsql"
)

// Copy inserts rows from another store unchanged. Encrypted values stay encrypted.
func (s *Store) Copy(ctx context.Context, c event.Class, rows []Row) error {
	cl := s.clients[c]
	project, err := cl.findProject(ctx)
	if err != nil {
		return fmt.Errorf("copy %d events: %w", len(rows), err)
	}
	var body []byte
	var words logsql.Words
	for _, r := range rows {
		at, err := time.Parse(time.RFC3339Nano, r.Get("_time"))
		if err != nil {
			return fmt.Errorf("copy an event: read its time: %w", err)
		}
		// Encode the row in the engine's binary format (see protocolVersion). It begins with the tenant: an account ID
		// and a project ID.
		body = binary.BigEndian.AppendUint32(body, cl.account)
		body = binary.BigEndian.AppendUint32(body, project)
		// Encode the fields. The first is the part tag, with a placeholder value. The time and the stream columns are
		// left out, because they are not stored as fields.
		fields := appendText(appendText(nil, columnPart), partKnown)
		fieldCount := uint64(1)
		for _, v := range r {
			if v.Name == "_time" || strings.HasPrefix(v.Name, "_stream") {
				continue
			}
			fields = appendText(appendText(fields, v.Name), v.Text)
			fieldCount++
		}
		// Add the helper field that lists the row's mixed-case words, if it has any.
		if collectMixedCaseWords(&words, fields) {
			fields = appendText(appendText(fields, logsql.WordsField), string(words.Append(nil)))
			fieldCount++
		}
		// The engine groups rows with equal tags into a stream, and limits the field names in a stream's blocks. The
		// part tag assigns this row to a stream with few distinct names. It overwrites the placeholder partKnown, which
		// has the same length.
		part := cl.streams.part(r.Get(columnDataset), r.Get(event.Sender.String()), fields)
		copy(fields[partOffset:], part)
		stream := streamTags(nil, part, r.Get(columnDataset), r.Get(event.Node.String()))
		// After the tenant come the stream's tags, the time and the fields.
		body = append(binary.AppendUvarint(body, uint64(len(stream))), stream...)
		body = binary.BigEndian.AppendUint64(body, uint64(at.UnixNano()))
		body = append(binary.AppendUvarint(body, fieldCount), fields...)
	}
	if len(body) == 0 {
		return nil
	}
	if err := cl.callAndDiscard(ctx, cl.standardInsertPath(), url.Values{"version": {protocolVersion}}, body); err != nil {
		return fmt.Errorf("copy %d events: %w", len(rows), err)
	}
	return nil
}
