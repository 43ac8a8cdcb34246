package http

import "fengsui/capture/proto/http/coding"

// Limits bound the memory used for a message. A zero field takes the default given in its comment.
type Limits struct {
	BodyBytesMax    int    // decoded bytes stored of a body that is not a file, 100 KiB (files: file.Config.Keep)
	DecodedBytesMax uint64 // decoded size at which a body is abandoned as a decompression bomb, 64 MiB
	HeaderBytesMax  int    // bytes of a start line, of a header block, of a trailer, 64 KiB
	HeadersMax      int    // header fields of a message, 1024
}

func (l *Limits) setDefaults() {
	set := func(v *int, d int) {
		if *v <= 0 {
			*v = d
		}
	}
	set(&l.BodyBytesMax, 100<<10)
	set(&l.HeaderBytesMax, 64<<10)
	set(&l.HeadersMax, 1024)
	if l.DecodedBytesMax == 0 {
		l.DecodedBytesMax = coding.OutputDefault
	}
}

const (
	codingsMax    = 2    // content codings decoded for one body
	chunkLineMax  = 1024 // bytes of a chunk-size line
	waitingMax    = 256  // requests waiting for their response
	emptyLinesMax = 64   // empty lines skipped in front of a start line at a time
)
