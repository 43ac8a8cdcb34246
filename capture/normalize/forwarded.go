package normalize

import "bytes"

// forwardedStep finds the X-Forwarded-For value in an access log line, and stores it in the slot "forwarded". A slot is
// a named piece of the line, which earlier patterns have filled, and a span is its byte range. The struct's fields are
// slot numbers. host is the slot of the virtual host, or 0 if the log format has none.
//
// The value is either in the slot "tail", which holds the end of the line, or before the timestamp. In the second case
// it has shifted the client and user fields, so those are parsed again.
type forwardedStep struct{ forwarded, tail, time, ip, user, host int }

func (c *compiler) compileForwarded(n yamlNode) step {
	s := &forwardedStep{
		forwarded: c.slot(n, "forwarded"),
		tail:      c.slot(n, "tail"),
		time:      c.slot(n, "time"),
		ip:        c.slot(n, "ip"),
		user:      c.slot(n, "user"),
	}
	// The step's only YAML option, "host", names the slot of the virtual host.
	c.dispatchMembers(n, map[string]func(yamlNode){"host": func(node yamlNode) { s.host = c.slot(node, c.text(node)) }})
	return s
}

func (s *forwardedStep) source() int { return slotMessage }

func (s *forwardedStep) run(ps *parseState, line span) bool {
	// The text before the timestamp is normally "client ident user". More words or a comma mean that it also holds
	// forwarded addresses. This is checked only for formats that have a slot for the virtual host.
	prefix := span{from: line.from, to: ps.slots[s.time].from - int32(len(" ["))}
	if s.host != 0 && !prefix.empty() && prefix.to < line.to {
		if text := ps.text(prefix); bytes.Count(text, []byte(" ")) > 2 || bytes.IndexByte(text, ',') >= 0 {
			s.parsePrefix(ps, prefix)
		}
	}
	// Search the tail. If several tokens qualify, the last one wins.
	for rest := ps.slots[s.tail]; !rest.empty(); {
		var token logToken
		token, rest = nextToken(ps, rest)
		// An address with a port is the upstream server to which the proxy sent the request, and not a forwarded
		// client. The exception is a quoted public address.
		isUpstream := token.hasPort && (!token.quoted || token.private)
		if token.addresses > 0 && !isUpstream {
			ps.setSlot(s.forwarded, token.span)
		}
	}
	return !ps.slots[s.forwarded].empty()
}

// parsePrefix parses "client ident user" with forwarded addresses before, after or instead of the client.
func (s *forwardedStep) parsePrefix(ps *parseState, rest span) {
	// Collect up to two tokens with addresses. n is their count.
	var addressTokens [2]logToken
	n := 0
	for !rest.empty() && n < len(addressTokens) {
		token, after := nextToken(ps, rest)
		isAddress := token.addresses > 0
		// The patterns take a virtual host of the form address:port for the client. It is recognized by another
		// address following it.
		isLeadingWithPort := isAddress && n == 0 && token.hasPort && ps.slots[s.ip].from == token.from
		isVirtualHost := isLeadingWithPort && nextIsAddress(ps, after)
		if isVirtualHost {
			ps.slots[s.host] = token.span
		} else if isAddress {
			addressTokens[n] = token
			n++
		} else if n > 0 && !bytes.Equal(ps.text(token.span), []byte("unknown")) {
			// The first word after an address is the ident field. "unknown" is skipped, because proxies write it in
			// place of an address.
			break
		}
		rest = after
	}
	if n == 0 {
		return
	}
	// Decide which token is the peer, the address that connected to the server, and which is the forwarded list.
	// Normally the peer comes first.
	first, second := addressTokens[0], addressTokens[1]
	peer, forwardedList := first, second
	if n == 1 && first.items > 1 {
		// There is only a list. Its last address serves as the peer, because the nearest proxy saw that address. The
		// client may have forged the others.
		forwardedList = first
	} else if n == 2 {
		secondLooksLikePeer := second.items == 1 && !second.quoted
		onlyFirstIsPublic := second.private && !first.private
		firstLooksForwarded := first.items > 1 || first.quoted || onlyFirstIsPublic
		if secondLooksLikePeer && firstLooksForwarded {
			peer, forwardedList = second, first
		}
	}
	// Clear the virtual host if the patterns mistook one of the addresses for it.
	if host := ps.slots[s.host]; host.to > addressTokens[0].from {
		ps.slots[s.host] = span{}
	}
	_, rest = nextToken(ps, rest) // skip the ident field
	// Skip the spaces and "-" placeholders before the user.
	for text := ps.text(rest); len(text) > 1; text = text[1:] {
		atPlaceholder := text[0] == '-' && text[1] == ' '
		if text[0] != ' ' && !atPlaceholder {
			break
		}
		rest.from++
	}
	ps.slots[s.ip], ps.slots[s.forwarded] = peer.last, forwardedList.span
	if !rest.empty() {
		ps.slots[s.user] = rest
	}
}

// logToken is one value of a log line: a word, a quoted string, or a comma-separated list. items counts its
// comma-separated items, and addresses counts those that are IP addresses.
type logToken struct {
	span
	last             span // the last address
	items, addresses int
	// hasPort means that the first address has a port, as upstream servers do. private means that the last address is a
	// private or loopback address. quoted also covers parentheses.
	quoted, hasPort, private bool
}

func nextIsAddress(ps *parseState, input span) bool {
	token, _ := nextToken(ps, input)
	return token.addresses > 0
}

// nextToken parses the next value in input, and returns the input after it. For key=value, it counts addresses only if
// the key contains "forward" or "xff".
func nextToken(ps *parseState, input span) (token logToken, rest span) {
	text := ps.text(input)
	i := 0
	for i < len(text) && (text[i] == ' ' || text[i] == '|') {
		i++
	}
	countAddresses := true
	if n := keyLength(text[i:]); n > 0 {
		countAddresses = containsFold(text[i:i+n], "forward") || containsFold(text[i:i+n], "xff")
		i += n + 1
	}
	// The value will be text[i:end], and the remaining input will begin at restAt.
	end, restAt := i, 0
	token.quoted = i < len(text) && (text[i] == '"' || text[i] == '(')
	if token.quoted {
		closing := byte('"')
		if text[i] == '(' {
			closing = ')'
		}
		i++ // the opening quote
		end = i
		for end < len(text) && text[end] != closing {
			end++
		}
		restAt = min(end+1, len(text))
	} else {
		// An unquoted value ends at "|" or at a space, except for a space after a comma within a list.
		for ; end < len(text) && text[end] != '|'; end++ {
			if text[end] == ' ' && (end == i || text[end-1] != ',') {
				break
			}
		}
		restAt = end
	}
	token.span = span{input.from + int32(i), input.from + int32(end)}
	rest = span{input.from + int32(restAt), input.to}
	// Examine each comma-separated item.
	for countAddresses && i < end {
		itemEnd := end
		if n := bytes.IndexByte(text[i:end], ','); n >= 0 {
			itemEnd = i + n
		}
		item := trim(text[i:itemEnd])
		token.items++
		if bytes.ContainsAny(item, ".:") && !bytes.ContainsAny(item, " /") {
			if a, ok := parseAddr(item); ok {
				if token.addresses == 0 {
					token.hasPort = bytes.Count(item, []byte(":")) == 1 || bytes.Contains(item, []byte("]:"))
				}
				token.last = span{input.from + int32(i), input.from + int32(itemEnd)}
				token.private = a.IsPrivate() || a.IsLoopback()
				token.addresses++
			}
		}
		i = itemEnd + 1
	}
	return token, rest
}
