package tunnel

import (
	"math"

	"fengsui/capture/flow"
)

// SSH messages can be recognised by their sizes even when they are encrypted, because they have fixed fields and are
// padded to whole blocks.
const (
	sshBlock       = 8
	sshNewKeysSize = 16
	// The client's SERVICE_REQUEST for user authentication and the server's SERVICE_ACCEPT have the same size, which
	// depends on the cipher.
	minSSHServiceSize = 36
	maxSSHServiceSize = 100
)

func isSSHServiceSize(size int) bool {
	return size >= minSSHServiceSize && size <= maxSSHServiceSize && size%4 == 0
}

// sshStage is the last message of the handshake that an SSH client has sent.
type sshStage uint8

const (
	sentNothing sshStage = iota
	sentBanner
	sentAlgorithms
	sentPublicKey
	sentNewKeys
	sentServiceRequest
)

// sshRecordState recognises an SSH handshake inside TLS or a stream cipher by the sizes of its messages (RFC 4253). Its
// fields are indexed by direction, because either side may be the SSH client.
type sshRecordState struct {
	stages   [2]sshStage
	lastSize [2]uint8
}

// add records the size of a message that was sent in direction dir. It reports whether the message is the SSH server's
// SERVICE_ACCEPT, which completes a handshake.
func (r *sshRecordState) add(dir flow.Direction, size int) bool {
	client := dir.Other()
	if request := int(r.lastSize[client]); r.stages[client] >= sentNewKeys && isSSHServiceSize(size) {
		// The client may have sent its request together with NEWKEYS.
		if request == size || request == sshNewKeysSize+size {
			return true
		}
	}
	r.stages[dir] = r.stages[dir].advance(size)
	r.lastSize[dir] = uint8(min(max(size, 0), math.MaxUint8) & math.MaxUint8)
	return false
}

// advance returns the stage after a message of the given size.
func (stage sshStage) advance(size int) sshStage {
	const minBanner, maxBanner, minAlgorithms, maxAlgorithms = 10, 80, 200, 4096
	switch {
	case stage == sentBanner && size >= minAlgorithms && size <= maxAlgorithms && size%sshBlock == 0:
		return sentAlgorithms
	case stage == sentAlgorithms && isSSHPublicKeySize(size):
		return sentPublicKey
	case stage == sentPublicKey && (size == sshNewKeysSize || isSSHServiceSize(size-sshNewKeysSize)):
		return sentNewKeys
	case stage == sentNewKeys && isSSHServiceSize(size):
		return sentServiceRequest
	case size >= minBanner && size <= maxBanner:
		return sentBanner
	}
	return sentNothing
}

// isSSHPublicKeySize reports whether size is that of the client's public key message in a widely used key exchange.
func isSSHPublicKeySize(size int) bool {
	const curve25519, nistP256, group14, sntrup761, mlkem768 = 48, 80, 272, 1208, 1232
	return size == curve25519 || size == nistP256 || size == group14 || size == sntrup761 || size == mlkem768
}

// sshChannelState detects remote port forwarding (RFC 4254 7.2) from packet sizes: the server requests a channel, the
// client confirms it, and the client then sends data.
type sshChannelState struct {
	// confirmationSize is the size of a message that confirms a channel, which depends on the cipher. It is learned
	// from the server's SERVICE_ACCEPT, which has the same size, and is 0 until then.
	confirmationSize uint8
	clientHasKeys    bool // the client has sent NEWKEYS
	stage            channelStage
}

type channelStage uint8

const (
	channelNone channelStage = iota
	channelRequested
	channelConfirmed
)

// add examines a packet, and reports whether the client has sent data on a channel that the server opened. turns
// describes the current burst, the run of packets since the last pause, and already includes this packet.
func (c *sshChannelState) add(dir flow.Direction, data []byte, turns *turnState) bool {
	if c.confirmationSize == 0 {
		c.learnSize(dir, data)
		return false
	}
	// A request for a forwarded connection is longer than a confirmation, because it names two addresses. Requests for
	// X11 or agent forwarding are too short to match.
	const minAddressBytes, maxAddressBytes = 32, 80
	extraBytes := len(data) - int(c.confirmationSize)
	switch {
	case turns.packets == 1:
		c.stage = channelNone
		// isFirstCall means that the server began this burst unprompted, and that the client has so far only logged in.
		if turns.isFirstCall() && extraBytes >= minAddressBytes && extraBytes <= maxAddressBytes {
			c.stage = channelRequested
		}
	case c.stage == channelRequested && dir == flow.ToServer && extraBytes == 0:
		c.stage = channelConfirmed
	case c.stage == channelRequested:
		c.stage = channelNone
	case c.stage == channelConfirmed:
		// A keystroke or a short command may also have the size of a confirmation, so require that the client sends a
		// large packet early in the same burst.
		const maxPackets = 16
		return dir == flow.ToServer && len(data) >= minLargeAnswer && turns.packets <= maxPackets
	}
	return false
}

// learnSize sets confirmationSize from the server's SERVICE_ACCEPT, which follows the client's NEWKEYS.
func (c *sshChannelState) learnSize(dir flow.Direction, data []byte) {
	const newKeys = "\x00\x00\x00\x0c\x0a\x15" // packet length, padding length and message type of NEWKEYS
	switch {
	case dir == flow.ToServer:
		c.clientHasKeys = c.clientHasKeys || hasPrefix(data, newKeys)
	case c.clientHasKeys && isSSHServiceSize(len(data)):
		c.confirmationSize = uint8(len(data) & math.MaxUint8)
	}
}
