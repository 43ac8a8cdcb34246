package normalize

import "bytes"

// forwardedStep finds X-Forwarded-For in an access log line that patterns have already parsed, and fills the slot
// "forwarded". The value is either in the slot "tail" or before the timestamp. In the second case it has shifted the
// client and user fields, so those are parsed again.
type forwardedStep struct{ forwarded, tail, time, ip, user, host int }

func (c *compiler) compileForwarded(n yamlNode) step {
	s := &forwardedStep{
		forwarded: c.slot(n, "forwarded"),
		tail:      c.slot(n, "tail"),
		time:      c.slot(n, "time"),
		ip:        c.slot(n, "ip"),
		user:      c.slot(n, "user"),
	}
	c.dispatchMembers(n, map[string]func(yamlNode){"host": func(v yamlNode) { s.host = c.slot(v, c.text(v)) }})
	return s
}

func (s *forwardedStep) source() int { return slotMessage }

func (s *forwardedStep) run(w *parseState, from span) bool {
	if front := (span{
		from.from, w.slots[s.time].from - int32(len(" [")),
	}); s.host != 0 && !front.empty() && front.to < from.to {
		if text := w.text(front); bytes.Count(text, []byte(" ")) > 2 || bytes.IndexByte(text, ',') >= 0 {
			s.parsePrefix(w, front)
		}
	}
	for rest := w.slots[s.tail]; !rest.empty(); {
		var g logToken
		g, rest = nextToken(w, rest)
		if g.addresses > 0 && (!g.port || g.quoted && !g.private) {
			w.setSlot(s.forwarded, g.span)
		}
	}
	return !w.slots[s.forwarded].empty()
}

// parsePrefix parses "client ident user" with forwarded addresses before, after or instead of the client.
func (s *forwardedStep) parsePrefix(w *parseState, rest span) {
	var found [2]logToken
	n := 0
	for !rest.empty() && n < len(found) {
		g, after := nextToken(w, rest)
		if g.addresses > 0 && (n > 0 || !g.port || w.slots[s.ip].from != g.from || !nextIsAddress(w, after)) {
			found[n] = g
			n++
		} else if g.addresses > 0 { // a virtual host that is an address
			w.slots[s.host] = g.span
		} else if n > 0 && !bytes.Equal(w.text(g.span), []byte("unknown")) {
			break
		}
		rest = after
	}
	if n == 0 {
		return
	}
	peer, list := found[0], found[1]
	if n == 1 && peer.items > 1 {
		list = peer // the last address is the one that the nearest proxy saw; the client may have written the others
	} else if n == 2 && list.items == 1 && !list.quoted &&
		(peer.items > 1 || peer.quoted || list.private && !peer.private) {
		peer, list = list, peer
	}
	if host := w.slots[s.host]; host.to > found[0].from {
		w.slots[s.host] = span{}
	}
	_, rest = nextToken(w, rest) // ident
	for text := w.text(rest); len(text) > 1 && (text[0] == ' ' || text[0] == '-' && text[1] == ' '); text = text[1:] {
		rest.from++
	}
	w.slots[s.ip], w.slots[s.forwarded] = peer.last, list.span
	if !rest.empty() {
		w.slots[s.user] = rest
	}
}

// logToken is one value of a log line: a word, a quoted string, or a comma-separated list.
type logToken struct {
	span
	last                  span // the last address
	items, addresses      int
	quoted, port, private bool // port: the first address has a port, as upstream servers do
}

func nextIsAddress(w *parseState, from span) bool {
	g, _ := nextToken(w, from)
	return g.addresses > 0
}

// nextToken parses the next value. For key=value, it counts addresses only if the key contains "forward" or "xff".
func nextToken(w *parseState, from span) (g logToken, rest span) {
	text := w.text(from)
	i := 0
	for i < len(text) && (text[i] == ' ' || text[i] == '|') {
		i++
	}
	wanted := true
	if n := keyLength(text[i:]); n > 0 {
		wanted = containsFold(text[i:i+n], "forward") || containsFold(text[i:i+n], "xff")
		i += n + 1
	}
	end, next := i, 0
	g.quoted = i < len(text) && (text[i] == '"' || text[i] == '(')
	if g.quoted {
		closing := byte('"')
		if text[i] == '(' {
			closing = ')'
		}
		for i, end = i+1, i+1; end < len(text) && text[end] != closing; {
			end++
		}
		next = min(end+1, len(text))
	} else {
		for end < len(text) && text[end] != '|' && (text[end] != ' ' || end > i && text[end-1] == ',') {
			end++
		}
		next = end
	}
	g.span = span{from.from + int32(i), from.from + int32(end)}
	rest = span{from.from + int32(next), from.to}
	for wanted && i < end {
		stop := end
		if n := bytes.IndexByte(text[i:end], ','); n >= 0 {
			stop = i + n
		}
		item := trim(text[i:stop])
		g.items++
		if bytes.ContainsAny(item, ".:") && !bytes.ContainsAny(item, " /") {
			if a, ok := parseAddr(item); ok {
				g.port = g.port ||
					g.addresses == 0 && (bytes.Count(item, []byte(":")) == 1 || bytes.Contains(item, []byte("]:")))
				g.last = span{from.from + int32(i), from.from + int32(stop)}
				g.private = a.IsPrivate() || a.IsLoopback()
				g.addresses++
			}
		}
		i = stop + 1
	}
	return g, rest
}
