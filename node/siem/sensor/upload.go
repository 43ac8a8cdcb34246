package sensor

import (
	"context"
	"errors"
	"io"
	"time"

	"fengsui/capture/source"
	"fengsui/node/api"
)

// unpackedBytesMax limits the decompressed size of an uploaded capture.
const unpackedBytesMax = 16 << 30

// Upload replays a capture while it arrives, and returns when the replay has ended. in is not read after that. Nothing
// is written to disk.
func (s *Sensor) Upload(ctx context.Context, name string, in io.Reader) (api.Replay, error) {
	src, release, err := source.PcapStream(name, in, unpackedBytesMax)
	if errors.Is(err, source.ErrFormat) || errors.Is(err, source.ErrLinkType) {
		return api.Replay{}, api.Problemf(api.CodeBadRequest,
			"choose a pcap or pcapng file, plain or compressed with gzip, zstd or lz4", "%v", err)
	} else if err != nil {
		return api.Replay{}, api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	defer release()
	j, err := s.startReplay(ctx, api.ReplayRequest{Path: name}, src)
	if err != nil {
		return api.Replay{}, err
	}
	defer context.AfterFunc(ctx, j.cancel)()
	<-j.done
	return j.status(), nil
}

// timingSource records the times of a capture's first and last packet.
type timingSource struct {
	source.Source
	first, last time.Time // read only after Run has returned
}

// Run implements source.Source.
func (t *timingSource) Run(ctx context.Context, emit func(*source.Frame) error) error {
	return t.Source.Run(ctx, func(f *source.Frame) error {
		if t.first.IsZero() {
			t.first = f.Time
		}
		t.last = f.Time
		return emit(f)
	})
}
