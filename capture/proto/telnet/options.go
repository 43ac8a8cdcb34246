package telnet

import "bytes"

// Commands and options (IANA telnet-options).
const (
	iac  = 255
	dont = 254
	do   = 253
	wont = 252
	will = 251
	sb   = 250
	se   = 240

	optTerminal = 24
	optWindow   = 31
	optEncrypt  = 38
	optEnviron  = 39

	subnegotiationBytesMax = 1024
	variablesMax           = 16
	valueMax               = 256

	encryptStart = 3 // the START subcommand of the ENCRYPT option (RFC 2946)
)

// decodeState is the state of a commandFilter.
type decodeState uint8

const (
	inText decodeState = iota
	afterIAC
	afterVerb     // WILL, WONT, DO, DONT: the option follows
	inSub         // subnegotiation
	afterIACInSub // IAC within a subnegotiation
)

// commandFilter strips the Telnet commands from one direction.
type commandFilter struct {
	state decodeState
	sub   []byte
	// onSubnegotiation is called for each subnegotiation, and onTooLong for one that exceeds subnegotiationBytesMax.
	onSubnegotiation func(option byte, b []byte)
	onTooLong        func()
}

// appendText appends the bytes of b that are not commands to dst.
func (f *commandFilter) appendText(dst, b []byte) []byte {
	for _, c := range b {
		switch f.state {
		case inText:
			if c == iac {
				f.state = afterIAC
				continue
			}
			dst = append(dst, c)
		case afterIAC:
			switch {
			case c == iac:
				dst = append(dst, c)
				f.state = inText
			case c >= will && c <= dont:
				f.state = afterVerb
			case c == sb:
				f.state = inSub
				f.sub = f.sub[:0]
			default:
				f.state = inText
			}
		case afterVerb:
			f.state = inText
		case inSub:
			if c == iac {
				f.state = afterIACInSub
				continue
			}
			f.add(c)
		case afterIACInSub:
			if c == iac {
				f.add(c)
				f.state = inSub
				continue
			}
			f.state = inText
			if len(f.sub) > 0 {
				f.onSubnegotiation(f.sub[0], f.sub[1:])
			}
			if c >= will && c <= dont { // the closing SE is missing
				f.state = afterVerb
			}
		}
	}
	return dst
}

// add adds a byte to the subnegotiation.
func (f *commandFilter) add(c byte) {
	if len(f.sub) < subnegotiationBytesMax {
		f.sub = append(f.sub, c)
		return
	}
	f.onTooLong()
	f.state = inText
}

// Variable is one environment variable the client sends.
type Variable struct{ Name, Value []byte }

// parseEnviron parses an IS or INFO message of RFC 1572, or of RFC 1408, which has the same codes.
func parseEnviron(b []byte) []Variable {
	const messageIS, messageINFO = 0, 2
	const codeVAR, codeVALUE, codeESC, codeUSERVAR = 0, 1, 2, 3
	if len(b) == 0 || (b[0] != messageIS && b[0] != messageINFO) {
		return nil
	}
	var list []Variable
	var field *[]byte // the name or value that is being read
	b = b[1:]
	for i := 0; i < len(b); i++ {
		switch c := b[i]; c {
		case codeVAR, codeUSERVAR:
			if len(list) == variablesMax {
				return list
			}
			list = append(list, Variable{})
			field = &list[len(list)-1].Name
		case codeVALUE:
			if len(list) > 0 {
				field = &list[len(list)-1].Value
			}
		default:
			if c == codeESC && i+1 < len(b) { // the next byte is literal
				i++
				c = b[i]
			}
			if field != nil && len(*field) < valueMax {
				*field = append(*field, c)
			}
		}
	}
	return list
}

// parseTerminalType returns the terminal's name from an IS message of RFC 1091, whose first byte is 0. It returns nil
// for any other message.
func parseTerminalType(b []byte) []byte {
	if len(b) < 2 || b[0] != 0 {
		return nil
	}
	return bytes.Clone(b[1:min(len(b), valueMax)])
}
