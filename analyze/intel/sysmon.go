package intel

import (
	"strings"

	"fengsui/capture/event"
)

// DigestListField is where Sysmon lists a file's digests, as in "MD5=…,SHA256=…".
const DigestListField = "winlog.event_data.Hashes"

// EachListedDigest calls visit for each digest in a value of [DigestListField], with the place that could hold it alone.
func EachListedDigest(list string, visit func(place Place, digest string)) {
	for item := range strings.SplitSeq(list, ",") {
		switch name, digest, _ := strings.Cut(item, "="); strings.ToUpper(name) {
		case "MD5":
			visit(Place{Field: event.ProcessHashMD5, Kind: MD5}, digest)
		case "SHA1":
			visit(Place{Field: event.ProcessHashSHA1, Kind: SHA1}, digest)
		case "SHA256":
			visit(Place{Field: event.ProcessHashSHA256, Kind: SHA256}, digest)
		}
	}
}

// SeekListedDigests looks up the digests in an event's [DigestListField].
func (s *Seeker) SeekListedDigests(e *event.Event) {
	if e.Find(event.WinlogEventID) == nil {
		return
	}
	EachListedDigest(e.TextOf(DigestListField), func(place Place, digest string) {
		if e.Find(place.Field) == nil {
			s.Text(place.Kind, []byte(digest))
		}
	})
}
