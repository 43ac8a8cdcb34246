package push

import (
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// sharedLabelBytesMax limits the work that shared labels cause in one request. A shared label is sent once for a batch
// of log lines, but is processed again for every line, so a small request could cause a great deal of work. The size of
// the labels is therefore counted once for each line.
const sharedLabelBytesMax = 1 << 30

// These are estimates of the memory that decoders use, and the limit on nesting.
const (
	nodeCost        = 192 // bytes per protobuf message or fastjson value
	itemCost        = 32  // bytes per string in a list
	messageDepthMax = 100 // nesting depth of protobuf messages
)

// chargeSharedLabels adds the size of one line's shared labels to the request's total. It returns an error if the total
// exceeds sharedLabelBytesMax.
func (re *request) chargeSharedLabels(bytes int) error {
	re.sharedLabelBytes += int64(bytes)
	if re.sharedLabelBytes > sharedLabelBytesMax {
		return fmt.Errorf("%w: too many logs with too many labels; send smaller batches", errTooLarge)
	}
	return nil
}

// countJSON returns the number of objects in a JSON text, and an upper bound on the number of its other values.
func countJSON(text []byte) (objects, others int) {
	quoted := false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '"':
			quoted = !quoted
		case quoted:
			if c == '\\' {
				i++
			}
		case c == '{':
			objects++
		case c == '[', c == ',':
			others++
		}
	}
	return objects, others
}

// messageCost estimates the bytes of memory that the encoded protobuf message b will need once it is decoded, not
// counting its strings. depth is the nesting depth of b.
func messageCost(b []byte, desc protoreflect.MessageDescriptor, depth int) (int, error) {
	if depth > messageDepthMax {
		return 0, fmt.Errorf("%w: protobuf is nested deeper than %d", errMalformed, messageDepthMax)
	}
	cost := nodeCost
	err := forEachProtoField(b, func(n protowire.Number, text []byte, _ uint64) error {
		switch f := desc.Fields().ByNumber(n); {
		// Skip unknown fields. Also stop counting once the cost exceeds the memory limit for one client address.
		case f == nil, cost > memoryPerAddrMax:
		case f.Message() != nil:
			inner, err := messageCost(text, f.Message(), depth+1)
			cost += inner
			return err
		case f.IsList():
			cost += itemCost
		}
		return nil
	})
	return cost, err
}
