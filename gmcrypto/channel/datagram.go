package channel

import (
	"crypto/cipher"
	"encoding/binary"
	"fmt"
	"sync"
)

// A datagram has this layout (offset, size, content):
//
//	0  8  counter, from 1, big endian
//	8  …  SM4-GCM ciphertext and 16-byte tag; the counter is its additional
//	      data, the nonce is IV xor counter
const (
	counterSize = 8
	// Overhead is the number of bytes that sealing adds to a datagram.
	Overhead = counterSize + tagSize
	// replayWindow is how far behind the highest counter a datagram may arrive.
	replayWindow = 2048
	// epochBits sets the length of an epoch, the range of counters that share one key, to 2^24 datagrams. At 1,200
	// bytes each, that is 2^30.3 blocks, which keeps SM4-GCM's distinguishing advantage below 2^-68.
	epochBits = 24
)

// Datagrams encrypts and decrypts packets that may be lost, duplicated and reordered. It is safe for concurrent use.
type Datagrams struct {
	send struct {
		mu sync.Mutex
		datagramKeys
		counter uint64
	}
	recv struct {
		mu sync.Mutex
		datagramKeys
		highest uint64
		seen    [replayWindow / 64]uint64
	}
}

// datagramKeys holds the keys of one direction. The key of each epoch is derived from the direction's secret when it is
// first needed. The keys of a few recent epochs are cached, because datagrams may arrive out of order.
type datagramKeys struct {
	secret    [32]byte
	epochBits uint
	cache     [4]struct {
		aead  cipher.AEAD
		iv    [nonceSize]byte
		epoch uint64
	}
	nonce [nonceSize]byte // buffer for the result of keyAndNonce
}

func newDatagrams(send, recv [32]byte) *Datagrams {
	d := new(Datagrams)
	d.send.secret = send
	d.send.epochBits = epochBits
	d.recv.secret = recv
	d.recv.epochBits = epochBits
	return d
}

// keyAndNonce returns the key and nonce for a counter. The nonce is valid until the next call.
func (k *datagramKeys) keyAndNonce(counter uint64) (cipher.AEAD, []byte) {
	epoch := counter >> k.epochBits
	slot := &k.cache[epoch%uint64(len(k.cache))]
	if slot.aead == nil || slot.epoch != epoch {
		info := binary.BigEndian.AppendUint64([]byte(labelEpoch), epoch)
		slot.aead, slot.iv = recordKey(k.secret[:], string(info))
		slot.epoch = epoch
	}
	k.nonce = slot.iv
	// XOR the counter into the last eight bytes of the IV.
	nonceTail := k.nonce[4:]
	binary.BigEndian.PutUint64(nonceTail, binary.BigEndian.Uint64(nonceTail)^counter)
	return slot.aead, k.nonce[:]
}

// Seal appends the sealed form of p to dst and returns it. dst must not overlap p.
func (d *Datagrams) Seal(dst, p []byte) []byte {
	s := &d.send
	s.mu.Lock()
	defer s.mu.Unlock()
	s.counter++
	aead, nonce := s.keyAndNonce(s.counter)
	start := len(dst)
	dst = binary.BigEndian.AppendUint64(dst, s.counter)
	return aead.Seal(dst, nonce, p, dst[start:])
}

// Open checks and decrypts a datagram and appends its plaintext to dst. It
// accepts each datagram once: a repeated one, or one more than 2047 behind the
// newest, is ErrReplay; a forged one is ErrRecord. dst must not overlap p.
func (d *Datagrams) Open(dst, p []byte) ([]byte, error) {
	if len(p) < Overhead {
		return nil, fmt.Errorf("%w: %d bytes", ErrRecord, len(p))
	}
	counter := binary.BigEndian.Uint64(p)
	r := &d.recv
	r.mu.Lock()
	defer r.mu.Unlock()
	// seen is a circular bitmap with one bit for each counter in the replay window.
	word := &r.seen[counter/64%uint64(len(r.seen))]
	bit := uint64(1) << (counter % 64)
	isNewest := counter > r.highest
	behindWindow := !isNewest && r.highest-counter >= replayWindow
	duplicate := !isNewest && *word&bit != 0
	if counter == 0 || behindWindow || duplicate {
		return nil, ErrReplay
	}
	epoch, highestEpoch := counter>>r.epochBits, r.highest>>r.epochBits
	if epoch > highestEpoch+1 {
		// 2^24 consecutive datagrams are never lost, so this one is forged. Do not derive a key for it.
		return nil, fmt.Errorf("%w: counter is impossibly far ahead", ErrRecord)
	}
	aead, nonce := r.keyAndNonce(counter)
	out, err := aead.Open(dst, nonce, p[counterSize:], p[:counterSize])
	if err != nil {
		return nil, ErrRecord
	}
	// Update the window only now, so that a forged datagram cannot move it.
	if isNewest {
		d.advanceLocked(counter)
	}
	*word |= bit
	return out, nil
}

// advanceLocked slides the replay window up to counter, and marks the skipped counters as unseen.
func (d *Datagrams) advanceLocked(counter uint64) {
	r := &d.recv
	if counter-r.highest >= replayWindow {
		clear(r.seen[:])
	} else {
		for i := r.highest + 1; i <= counter; i++ {
			r.seen[i/64%uint64(len(r.seen))] &^= 1 << (i % 64)
		}
	}
	r.highest = counter
}
