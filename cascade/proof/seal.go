package proof

import (
	"errors"
	"fmt"
	"math"
	"time"

	"fengsui/cascade/journal"
	"fengsui/gmcrypto/identity"
)

// sealedNanosecond is the fraction of a second in the time of every statement that is signed for a sealed file. It
// keeps such a file from passing as one of an earlier release once its seal is cut off. The mark must lie within the
// signed bytes, and a statement that earlier releases can read has no spare field.
const sealedNanosecond = 7_340_033

// SignEnd signs, for a file that [Writer.Seal] will end, the head of a stream after the record seq. The result is a
// signed head if site is the stream's origin, and otherwise a receipt.
func SignEnd(
	signer journal.Signer, site identity.Site, stream journal.Stream, seq uint64, head journal.Hash,
) (*journal.Signed, error) {
	s := journal.Statement{
		Kind: journal.StatementReceipt,
		By:   site,
		Lane: stream,
		Seq:  seq,
		Head: head,
		At:   time.Unix(time.Now().Unix(), sealedNanosecond).UnixNano(),
	}
	if stream.Origin == site {
		s.Kind = journal.StatementHead
	}
	return s.Sign(signer)
}

// demandsSeal reports whether SignEnd made the statement.
func demandsSeal(s *journal.Signed) bool { return time.Unix(0, s.At).Nanosecond() == sealedNanosecond }

// sealStatement returns what a site signs to seal a file with the given digest. No real stream has the class 0, so the
// statement cannot be taken for a receipt of records.
func sealStatement(site identity.Site, digest journal.Hash, at int64) journal.Statement {
	return journal.Statement{
		Kind: journal.StatementReceipt,
		By:   site,
		Lane: journal.Stream{Origin: site, Epoch: math.MaxUint32},
		Head: digest,
		At:   at,
	}
}

// verifySeal checks the bytes that follow the digest in the end frame.
func (v *verifier) verifySeal(encoded []byte, digest journal.Hash) error {
	if len(encoded) == 0 {
		if v.needsSeal {
			return errors.New("the export was changed: its file signature was removed")
		}
		return nil
	}
	seal, err := journal.DecodeSigned(encoded)
	if err != nil {
		return fmt.Errorf("the export is damaged: %w", err)
	}
	if seal.Statement != sealStatement(v.Site, digest, seal.At) {
		return errors.New("the export was changed after it was signed")
	}
	if err := v.verifySignature(seal); err != nil {
		return fmt.Errorf("the file signature of the export: %w", err)
	}
	v.Sealed = true
	return nil
}
