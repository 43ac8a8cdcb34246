package journal

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// A stream is a hash chain of records from one site, its origin. A head is the hash of that chain up to some sequence
// number. A stream is disputed when its origin has signed a head that differs from the local head at the same sequence
// number, which means that records were changed in transit.
//
// A disputed stream accepts nothing until an operator has reviewed and resumed it. Even after that, the reconciliation
// report shows that the stream's integrity cannot be proved.
//
// Stream is an alias of the type Lane, and a field named Lane identifies a stream.

// Halted reports whether the stream is disputed and has not been resumed, so that it accepts no entries. Disputed is
// the sequence number at which the heads differ, or 0. Excused is set when an operator resumes the stream.
func (s *LaneState) Halted() bool { return s.Disputed > 0 && !s.Excused }

// HaltBody returns the body of a KindHalt command. signed is the origin's signed head that differs from the local one.
func HaltBody(signed *Signed) []byte { return signed.Encode() }

func (s store) applyHalt(body []byte) error {
	signed, err := DecodeSigned(body)
	if err != nil {
		return err
	}
	differs, err := HeadConflicts(s.Bucket, signed.Lane, signed.Seq, signed.Head)
	if err != nil || !differs || signed.Kind != StatementHead {
		return fmt.Errorf("halt: the head of %s at %d is not disputed: %w", signed.Lane, signed.Seq, errors.Join(err))
	}
	stream, err := s.streamState(signed.Lane)
	if err != nil || stream.Disputed > 0 {
		return err
	}
	stream.Disputed = signed.Seq
	return s.putStream(stream)
}

// ResumeBody returns the body of a KindResume command, which resumes a disputed stream after an operator has reviewed
// it.
func ResumeBody(stream Stream, reason string) []byte {
	return append(appendStream([]byte{byte(stream.Class)}, stream), reason...)
}

func readResume(body []byte) (stream Stream, reason string, err error) {
	r := reader{b: body}
	class := wire.Class(r.u8("class"))
	stream = readStream(&r, class)
	reason = string(r.take(len(body)-r.off, "reason"))
	if r.err == nil && (reason == "" || len(reason) > wire.TextBytesMax) {
		r.fail("say why, in at most %d bytes", wire.TextBytesMax)
	}
	return stream, reason, r.end()
}

func (s store) applyResume(body []byte) error {
	streamID, _, err := readResume(body)
	if err != nil {
		return fmt.Errorf("resume: %w", err)
	}
	stream, err := s.streamState(streamID)
	if err != nil {
		return err
	}
	if !stream.Halted() {
		return fmt.Errorf("resume: %s is not halted", streamID)
	}
	// Disputed stays set, so the dispute remains on record.
	stream.Excused = true
	return s.putStream(stream)
}

// About returns the object and the description for the audit record of a KindHalt or KindResume command.
func About(kind uint16, body []byte) (object, description string) {
	switch kind {
	case KindHalt:
		if signed, err := DecodeSigned(body); err == nil {
			return signed.Lane.String(), fmt.Sprintf("halted: its origin signed another head at %d", signed.Seq)
		}
	case KindResume:
		if stream, reason, err := readResume(body); err == nil {
			return stream.String(), "goes on: " + reason
		}
	}
	return "", ""
}

// ParseStream parses the output of [Lane.String].
func ParseStream(text string) (Stream, error) {
	if parts := strings.Split(text, "/"); len(parts) == 3 {
		site, siteErr := identity.ParseSite(parts[0])
		epoch, epochErr := strconv.ParseUint(parts[1], 10, 32)
		for _, class := range wire.ClassesByPriority() {
			if class.Word() == parts[2] && siteErr == nil && epochErr == nil && epoch > 0 {
				return Stream{Origin: site, Epoch: uint32(epoch), Class: class}, nil
			}
		}
	}
	return Stream{}, fmt.Errorf("%q is not a stream name: use a form such as 440106/1797498479/alert", text)
}
