package driver

import (
	"errors"
	"testing"

	"fengsui/node/infra/egress"
	"fengsui/node/infra/egress/egresstest"
)

func TestDevicesPassTheAddressGuard(t *testing.T) {
	hosts := egresstest.Refused()
	hosts["link.test"], hosts["zero.test"], hosts["inner.test"] = "169.254.7.7", "0.0.0.0", "10.251.3.77"
	ctx := egresstest.Context(t.Context(), hosts)
	for name := range hosts {
		want := egress.ErrRefused
		if name == "inner.test" {
			want = egresstest.ErrStopped
		}
		for via, address := range map[string]string{
			ViaHTTP:  "https://" + name,
			ViaSSH:   name + ":22",
			ViaShell: name + ":22",
		} {
			d := &Device{Profile: &Profile{Via: via}, Access: Access{Address: address, User: "u", Secret: "s"}}
			l, err := d.dial(ctx)
			if err == nil {
				_, err = l.send(ctx, Step{Send: "GET /"})
				l.close()
			}
			if !errors.Is(err, want) {
				t.Errorf("%s by %s: %v, want %v", name, via, err, want)
			}
		}
	}
}
