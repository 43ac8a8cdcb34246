package scenarios

import (
	"bytes"
	"testing"

	"fengsui/capture/source"
)

func TestWrittenCaptures(t *testing.T) {
	for name, want := range map[string]string{
		"bank-none": "mail-fraud", "bank-selfpass": "mail-fraud", "bank-unsub": "mail-fraud", "bank-listfail": "mail-fraud",
		"confirmations": "", "udp-sweep": "outbound-udp-scan",
	} {
		r := newRecording()
		err := source.PcapFile("testdata/captures/"+name+".pcap", source.FileOptions{}).Run(t.Context(), func(f *source.Frame) error {
			frame := *f
			frame.Data = bytes.Clone(f.Data)
			r.Frames = append(r.Frames, frame)
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		if got := r.replay(t); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}
