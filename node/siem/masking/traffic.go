package masking

import (
	"bytes"

	"fengsui/capture/packet"
	"fengsui/capture/recent"
	"fengsui/capture/source"
)

// Traffic returns a copy of sampled traffic for a dry run by a site above, masked like query answers. The result is
// empty if the rules cannot be applied to packets.
func (s *Service) Traffic(t recent.Traffic) recent.Traffic {
	transforms := s.Answers()
	if !transforms.MasksPackets() {
		return recent.Traffic{}
	}
	runs := t.Runs
	t.Runs = make([][]source.Frame, len(runs))
	for i, run := range runs {
		for _, f := range run {
			var p packet.Packet
			f.Data = bytes.Clone(f.Data)
			p.Decode(f.Time, f.Data, f.OrigLen, f.Link)
			if len(p.Payload) > 0 {
				transforms.Overwrite(p.Payload)
			} else if p.Fragment {
				transforms.Overwrite(p.IPPayload)
			}
			t.Runs[i] = append(t.Runs[i], f)
		}
	}
	return t
}
