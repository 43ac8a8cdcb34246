package emulator

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

const redisInfo = "# Server\r\nredis_version:5.0.7\r\nredis_mode:standalone\r\nos:Linux 3.10.0-1160.el7.x86_64 x86_64\r\narch_bits:64\r\ntcp_port:6379\r\n" +
	"\r\n# Replication\r\nrole:master\r\nconnected_slaves:0\r\n"

// redis holds the keys and settings of one session, because attack tools read back the values that they set.
type redis struct{ keys, settings map[string]string }

func serveRedis(s *session) {
	r := redis{
		keys:     map[string]string{"app:version": "3.2.1"},
		settings: map[string]string{"dir": "/var/lib/redis", "dbfilename": "dump.rdb"},
	}
	for words := s.readRedisCommand(); words != nil; words = s.readRedisCommand() {
		if len(words) == 0 {
			continue
		}
		name := strings.ToLower(words[0])
		// Pad the arguments, so that answer can index the first three.
		arguments := slices.Concat(words[1:], []string{"", "", ""})
		action, answer := r.answer(name, arguments)
		if name == "auth" || name == "hello" { // their arguments may hold a password
			for i := 1; i < len(words); i++ {
				words[i] = maskPassword(words[i])
			}
		}
		s.record(action, strings.Join(words, " "), answer)
		s.respond([]byte(answer + "\r\n"))
		if name == "quit" || name == "host:" { // like Redis, close the connection on an HTTP request
			return
		}
	}
}

// readRedisCommand reads an array of strings or an inline command. It returns nil at the end of the input.
func (s *session) readRedisCommand() []string {
	line, err := s.in.ReadString('\n')
	if err != nil {
		return nil
	}
	if line[0] != '*' {
		// An empty line must yield an empty slice rather than nil.
		return append([]string{}, strings.Fields(line)...)
	}
	count, _ := strconv.Atoi(strings.TrimSpace(line[1:]))
	var words []string
	for range count {
		line, _ = s.in.ReadString('\n')
		length, err := strconv.Atoi(strings.Trim(line, "$\r\n"))
		word := s.readN(length)
		if err != nil || word == nil || s.readN(len("\r\n")) == nil {
			return nil
		}
		words = append(words, string(word))
	}
	return words
}

// answer returns the action and the reply for a command. The action classifies the command for the honeypot's record:
// Connect is the least severe, and Bridge is an attempt to reach another host through the honeypot. arguments must have
// at least three elements.
func (r redis) answer(name string, arguments []string) (Action, string) {
	const ok = "+OK"
	switch name {
	case "ping":
		return Connect, "+PONG"
	case "quit", "select", "client":
		return Connect, ok
	case "info":
		return Connect, bulk(redisInfo)
	case "auth":
		return Login, ok
	case "set":
		r.keys[arguments[0]] = arguments[1]
		return Command, ok
	case "get":
		if value, found := r.keys[arguments[0]]; found {
			return Command, bulk(value)
		}
		return Command, "$-1"
	case "dbsize":
		return Command, fmt.Sprint(":", len(r.keys))
	case "keys":
		list := []string{fmt.Sprint("*", len(r.keys))}
		for key := range r.keys {
			list = append(list, bulk(key))
		}
		return Command, strings.Join(list, "\r\n")
	case "config":
		if strings.EqualFold(arguments[0], "set") {
			r.settings[arguments[1]] = arguments[2]
			return Exploit, ok
		}
		return Command, "*2\r\n" + bulk(arguments[1]) + "\r\n" + bulk(r.settings[arguments[1]])
	case "save", "bgsave":
		return Command, ok
	case "flushall", "flushdb", "module", "eval", "debug":
		return Exploit, ok
	case "slaveof", "replicaof", "migrate":
		return Bridge, ok
	}
	return Connect, fmt.Sprintf("-ERR unknown command %#.40q", name)
}

// bulk encodes text as a RESP bulk string, without the final CRLF.
func bulk(text string) string { return fmt.Sprintf("$%d\r\n%s", len(text), text) }
