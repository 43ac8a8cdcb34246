package issue

import (
	"encoding/json"
	"fmt"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
)

// DescribeCommit returns the audit text for a KindCommit command, which stores a version of a document such as a
// policy. body is the encoded command, and value is its encoded result. DescribeCommit returns the document's key, its
// details and the result's code. Every replica stores this text, so its wording must not change.
func DescribeCommit(body, value []byte) (object, detail string, code wire.Code) {
	var c wire.CommandCommit
	var answer wire.CommitResult
	if proto.Unmarshal(body, &c) != nil || proto.Unmarshal(value, &answer) != nil {
		return "", "", wire.CodeInternal
	}
	h := c.GetDocument().GetHeader()
	return KeyOf(h).String(), fmt.Sprintf("version %d, %d bytes, SM3 %.8x", h.GetVersion(), h.GetBodySize(),
		h.GetBodyDigest()), answer.GetCode()
}

// DescribeLocal returns the audit text for a KindHold or KindLabel command, like DescribeCommit. A hold pins this site
// to one version of a document, and a label names a set of sites.
func DescribeLocal(kind uint16, body []byte) (object, detail string) {
	// The two commands share no JSON field, so one struct decodes either.
	var c struct {
		holdCommand
		labelCommand
	}
	switch {
	case json.Unmarshal(body, &c) != nil:
		return "", ""
	case kind == KindLabel:
		return wire.Clip("label " + c.Label), fmt.Sprintf("given to %d sites", len(c.Sites))
	// A hold command without a reason releases the hold.
	case c.Why == nil:
		return c.Key.String(), "released"
	}
	return c.Key.String(), fmt.Sprintf("held on version %d", c.Version)
}
