package agent

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"fengsui/federation/durable"
	"fengsui/gmcrypto"
	"fengsui/node/feature/agent/protocol"
	"fengsui/node/feature/agent/software"
)

const carriedKept = 64

// carried is an order that was carried out or refused, with the proof of who gave it.
type carried struct {
	protocol.Outcome
	Proof *protocol.Signed `json:"proof"`
}

// errLater marks what is no outcome yet: the site gives the order again.
var errLater = errors.New("it will be tried again")

// obey carries out an order once. One that comes again gets the outcome of the first time.
func (g *guard) obey(ctx context.Context, signed *protocol.Signed, nonce string) error {
	o, err := signed.Open(g.state.Root, g.state.Site, g.state.Name, nonce)
	if err != nil {
		return fmt.Errorf("it is not believed: %w", err)
	}
	if o.Do == protocol.DoRelease {
		if o.Decided.Before(g.keeper.current().Decided) { // from a node that is behind its site
			return nil
		}
		g.Logger.Info("the site lets the host back")
		return g.keeper.release()
	}
	if i := slices.IndexFunc(g.state.Done, func(c carried) bool { return c.Order == o.ID }); i >= 0 {
		g.outcome = new(g.state.Done[i].Outcome)
		return nil
	}
	if err = g.carry(ctx, o); errors.Is(err, errLater) || err != nil && ctx.Err() != nil {
		return err
	}
	g.outcome = &protocol.Outcome{Order: o.ID, At: time.Now()}
	if err != nil {
		g.outcome.Error = err.Error()
	}
	g.Logger.Info("an order of the site has come to its end", "order", o.ID, "do", o.Do, "name", o.Name, "version", o.Version, "error", g.outcome.Error)
	g.state.Done = append(g.state.Done[max(0, len(g.state.Done)-carriedKept+1):], carried{*g.outcome, signed})
	return save(g.path(stateFile), g.state)
}

func (g *guard) carry(ctx context.Context, o *protocol.Order) error {
	switch {
	case !slices.Contains(g.Allow, o.Do):
		return fmt.Errorf("the host's owner does not allow %.40q", o.Do)
	case o.Do == protocol.DoIsolate:
		return g.isolate(ctx, o)
	case o.Do != protocol.DoPatch && o.Do != protocol.DoLibrary:
		return fmt.Errorf("this agent knows no order %.40q", o.Do)
	}
	file, err := g.download(ctx, o)
	if errors.Is(err, errLater) {
		return err
	}
	defer func() { _ = os.RemoveAll(g.path(downloadsDir)) }() // or with the next download
	if err != nil {
		return err
	}
	defer func() {
		g.taker.Forget()
		g.looked = time.Time{}
	}()
	if o.Do == protocol.DoLibrary {
		return g.placeLibrary(file, o)
	}
	manager := software.Find(g.System)
	if err := manager.Verify(ctx, g.Patches, file, o.Name); err != nil {
		return err
	}
	g.note("look at the host", g.look(ctx)) // what was changed before must not pass for the patch's doing
	return manager.Upgrade(ctx, file, o.Name, o.Version)
}

// download fetches the file of an order, going on where the last try has ended, and checks it against the signed digest.
func (g *guard) download(ctx context.Context, o *protocol.Order) (string, error) {
	const piece = 64 << 10
	dir := g.path(downloadsDir)
	path := filepath.Join(dir, o.File.String())
	if _, err := os.Stat(path); err != nil {
		if err := errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o700), durable.CheckFreeSpace(dir, 2*uint64(o.File.Size))); err != nil {
			return "", err
		}
	}
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return "", err
	}
	defer f.Close()
	sum := gmcrypto.NewSM3()
	have, err := io.Copy(sum, f)
	if err != nil {
		return "", err
	}
	err = g.call(ctx, protocol.Hello{Fetch: o.ID, Offset: have}, func(conn net.Conn, _ protocol.Welcome) (err error) {
		for left := o.File.Size - have; left > 0 && err == nil; left -= piece {
			if err = pace(ctx, g.limiter, piece); err == nil {
				_, err = io.CopyN(io.MultiWriter(f, sum), conn, min(left, piece))
			}
		}
		return err
	})
	if err != nil {
		return "", fmt.Errorf("fetch %s: %w; %w", o.Name, err, errLater)
	}
	if [32]byte(sum.Sum(nil)) != o.File.Digest {
		return "", errors.New("the file is not the one that the order names")
	}
	return path, nil
}

// placeLibrary puts a file where the host's scanner looks for it, whole or not at all, and never one that can be run.
func (g *guard) placeLibrary(file string, o *protocol.Order) error {
	if o.Name == "" || strings.HasPrefix(o.Name, ".") || strings.Contains(o.Name, "/") {
		return fmt.Errorf("%.80q is no plain name of a file", o.Name)
	}
	if has := g.state.Libraries[o.Name]; software.Deb.Compare(o.Version, has) < 0 {
		return fmt.Errorf("%s is here in version %s, and libraries do not go back", o.Name, has)
	}
	from, err := os.Open(file)
	if err != nil {
		return err
	}
	defer from.Close()
	to, err := os.CreateTemp(g.Libraries, ".fengsui-*")
	if err != nil {
		return err
	}
	_, err = io.Copy(to, from)
	if err = errors.Join(err, to.Chmod(0o644), to.Sync(), to.Close()); err == nil {
		err = durable.Replace(to.Name(), filepath.Join(g.Libraries, o.Name))
	}
	if err != nil {
		return errors.Join(err, os.Remove(to.Name()))
	}
	g.state.Libraries[o.Name] = o.Version
	return nil
}
