package wef

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"fengsui/capture/logs/wef/internal/kerberos"
)

// The framing of encrypted messages (MS-WSMV, section 2.2.9.1). It looks like MIME, but lacks the empty line after
// the headers and the line break before the last boundary, so a MIME parser cannot read it.
const (
	boundary     = "Encrypted Boundary"
	binaryHeader = "Content-Type: application/octet-stream\r\n"
	lastBoundary = "--" + boundary + "--"
	lengthSize   = 4 // the length of the token's signature precedes the token
)

var errNotEncrypted = errors.New("the message is not encrypted with Kerberos")

// parseMultipart returns the Kerberos wrap token (the signed and encrypted payload) in the body of an encrypted
// message. It ignores the lengths in the framing, because they are not authenticated and are not needed.
func parseMultipart(body []byte) ([]byte, error) {
	_, part, hasPart := bytes.Cut(body, []byte(binaryHeader))
	part, isComplete := bytes.CutSuffix(bytes.TrimRight(part, "\r\n"), []byte(lastBoundary))
	if !hasPart || !isComplete || len(part) < lengthSize {
		return nil, errNotEncrypted
	}
	return part[lengthSize:], nil
}

// formatMultipart returns the content type and the body of a message that carries a wrap token.
func formatMultipart(protocol string, token []byte) (contentType string, body []byte) {
	body = fmt.Appendf(body, "--%s\r\nContent-Type: %s\r\n", boundary, protocol)
	body = fmt.Appendf(body, "OriginalContent: type=%s;Length=%d\r\n", soapType, len(token)-kerberos.SignatureSize)
	body = fmt.Appendf(body, "--%s\r\n%s", boundary, binaryHeader)
	body = binary.LittleEndian.AppendUint32(body, kerberos.SignatureSize)
	body = append(body, token...)
	body = append(body, lastBoundary+"\r\n"...)
	return fmt.Sprintf("multipart/encrypted;protocol=%q;boundary=%q", protocol, boundary), body
}
