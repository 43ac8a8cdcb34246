package dataset

import (
	"bufio"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"strconv"
	"strings"
)

// Load adds the values in text to the set, one per line. Strings are written in base64, digests in hexadecimal, and
// addresses in their usual notation. If scored is set, each value is followed by a comma and its reputation score.
func (s *Set) Load(text string, scored bool) error {
	lineNumber := 0
	for lineText := range strings.Lines(text) {
		lineNumber++
		lineText = strings.TrimSpace(lineText)
		if lineText == "" || lineText[0] == '#' {
			continue
		}
		value, scoreText, hasScore := strings.Cut(lineText, ",")
		raw, err := s.decode(strings.TrimSpace(value))
		if err != nil {
			return fmt.Errorf("line %d: %w", lineNumber, err)
		}
		var reputation uint64
		if scored {
			if !hasScore {
				return fmt.Errorf("line %d: no score", lineNumber)
			}
			reputation, err = strconv.ParseUint(strings.TrimSpace(scoreText), 10, 16)
			if err != nil {
				return fmt.Errorf("line %d: score %q is not a number", lineNumber, scoreText)
			}
		}
		s.put(string(raw), uint16(reputation))
	}
	return nil
}

func (s *Set) decode(text string) ([]byte, error) {
	switch s.Kind {
	case MD5, SHA256:
		return s.decodeDigest(text)
	case IPv4, IP:
		return s.decodeAddress(text)
	}
	return base64.StdEncoding.DecodeString(text)
}

func (s *Set) decodeDigest(text string) ([]byte, error) {
	raw, err := hex.DecodeString(text)
	if err == nil && !s.IsValidValue(raw) {
		err = fmt.Errorf("%d bytes are not a valid %s", len(raw), s.Kind)
	}
	return raw, err
}

func (s *Set) decodeAddress(text string) ([]byte, error) {
	addr, err := netip.ParseAddr(text)
	if err != nil {
		return nil, err
	}
	addr = addr.Unmap()
	if s.Kind == IPv4 && !addr.Is4() {
		return nil, fmt.Errorf("%s is not an IPv4 address", text)
	}
	return addr.AsSlice(), nil
}

// decodeJSONValue parses a value from a JSON document, in which strings are not base64-encoded.
func (s *Set) decodeJSONValue(text string) ([]byte, error) {
	switch s.Kind {
	case MD5, SHA256:
		return s.decodeDigest(text)
	case IPv4, IP:
		return s.decodeAddress(text)
	}
	return []byte(text), nil
}

// errNoValue means that a file has no value under the requested key.
var errNoValue = errors.New("no element has the value key")

// LoadJSON reads an array of objects that have their value under valueKey. The array is found under arrayKey, or is the
// document itself if arrayKey is "". Both keys are paths with dots. If lines is set, each line of text is one object
// instead.
func (s *Set) LoadJSON(text, valueKey, arrayKey string, lines bool) error {
	if lines {
		return s.loadJSONLines(text, valueKey)
	}
	var doc any
	if err := json.Unmarshal([]byte(text), &doc); err != nil {
		return err
	}
	if arrayKey != "" {
		for _, key := range strings.Split(arrayKey, ".") {
			object, _ := doc.(map[string]any)
			doc = object[key]
		}
	}
	list, ok := doc.([]any)
	if !ok {
		return fmt.Errorf("%q does not point to an array", arrayKey)
	}
	found := false
	for i, element := range list {
		hasValue, err := s.addElement(element, valueKey)
		if err != nil {
			return fmt.Errorf("element %d: %w", i, err)
		}
		found = found || hasValue
	}
	if !found {
		return errNoValue
	}
	return nil
}

// lineBytesMax bounds one line of a file of JSON lines.
const lineBytesMax = 1 << 20

func (s *Set) loadJSONLines(text, valueKey string) error {
	scan := bufio.NewScanner(strings.NewReader(text))
	scan.Buffer(nil, lineBytesMax)
	found := false
	for lineNumber := 1; scan.Scan(); lineNumber++ {
		if strings.TrimSpace(scan.Text()) == "" {
			continue
		}
		var element any
		err := json.Unmarshal(scan.Bytes(), &element)
		hasValue := false
		if err == nil {
			hasValue, err = s.addElement(element, valueKey)
		}
		if err != nil {
			return fmt.Errorf("line %d: %w", lineNumber, err)
		}
		found = found || hasValue
	}
	if err := scan.Err(); err != nil {
		return err
	}
	if !found {
		return errNoValue
	}
	return nil
}

// addElement adds the value of one object, or a bare string. hasValue reports whether the element had a value.
func (s *Set) addElement(element any, valueKey string) (hasValue bool, err error) {
	if _, isObject := element.(map[string]any); isObject {
		// Follow the path in valueKey. A missing member leaves element nil.
		for _, key := range strings.Split(valueKey, ".") {
			object, _ := element.(map[string]any)
			element = object[key]
		}
	}
	text, ok := element.(string)
	if !ok {
		return false, nil
	}
	raw, err := s.decodeJSONValue(text)
	if err != nil {
		return false, err
	}
	const noScore = 0
	s.put(string(raw), noScore)
	return true, nil
}
