package push

import (
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// sharedLabelBytesMax bounds the labels that are sent once and gone through for every line: they cost the sender next to nothing.
const sharedLabelBytesMax = 1 << 30

// What decoders take in memory, about.
const (
	nodeCost        = 192 // a message of protobuf, a value of fastjson
	itemCost        = 32  // a text in a list
	messageDepthMax = 100 // within each other
)

// chargeSharedLabels counts the bytes of shared labels.
func (re *request) chargeSharedLabels(bytes int) error {
	if re.sharedLabelBytes += int64(bytes); re.sharedLabelBytes > sharedLabelBytesMax {
		return fmt.Errorf("%w: too many logs with too many labels; send smaller batches", errTooLarge)
	}
	return nil
}

// countJSON counts the objects of a text, and its other values from above.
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

// messageCost is the memory that a decoded message takes beside its texts.
func messageCost(b []byte, desc protoreflect.MessageDescriptor, depth int) (int, error) {
	if depth > messageDepthMax {
		return 0, fmt.Errorf("%w: protobuf is nested deeper than %d", errMalformed, messageDepthMax)
	}
	cost := nodeCost
	err := forEachProtoField(b, func(n protowire.Number, text []byte, _ uint64) error {
		switch f := desc.Fields().ByNumber(n); {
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
