#include "textflag.h"

// BUCKETS gives in OUT the buckets that admit each of the 32 bytes at AT(SI). LOW and HIGH are the tables of the nibbles, Y8 is 15 in each byte.
#define BUCKETS(AT, LOW, HIGH, T, OUT) \
	VMOVDQU AT(SI), OUT   \
	VPSRLW  $4, OUT, T    \
	VPAND   Y8, OUT, OUT  \
	VPAND   Y8, T, T      \
	VPSHUFB OUT, LOW, OUT \
	VPSHUFB T, HIGH, T    \
	VPAND   T, OUT, OUT

// func teddyAVX2(data *byte, blocks int, masks *Masks, buckets *[32]byte) (skipped int, hits uint32)
TEXT ·teddyAVX2(SB), NOSPLIT, $0-44
	MOVQ           data+0(FP), SI
	MOVQ           blocks+8(FP), CX
	MOVQ           masks+16(FP), DI
	VBROADCASTI128 0(DI), Y0
	VBROADCASTI128 16(DI), Y1
	VBROADCASTI128 32(DI), Y2
	VBROADCASTI128 48(DI), Y3
	VBROADCASTI128 64(DI), Y4
	VBROADCASTI128 80(DI), Y5
	VBROADCASTI128 96(DI), Y6
	VBROADCASTI128 112(DI), Y7
	MOVL           $15, AX
	VMOVD          AX, X8
	VPBROADCASTB   X8, Y8
	VPXOR          Y9, Y9, Y9
	XORQ           DX, DX

next:
	BUCKETS(0, Y0, Y1, Y14, Y10)
	BUCKETS(1, Y2, Y3, Y14, Y11)
	BUCKETS(2, Y4, Y5, Y14, Y12)
	BUCKETS(3, Y6, Y7, Y14, Y13)
	VPAND     Y11, Y10, Y10
	VPAND     Y13, Y12, Y12
	VPAND     Y12, Y10, Y10
	VPCMPEQB  Y9, Y10, Y11
	VPMOVMSKB Y11, AX
	XORL      $-1, AX
	JNZ       done
	ADDQ      $32, SI
	INCQ      DX
	CMPQ      DX, CX
	JLT       next

done:
	MOVQ    buckets+24(FP), DI
	VMOVDQU Y10, (DI)
	VZEROUPPER
	MOVQ    DX, skipped+32(FP)
	MOVL    AX, hits+40(FP)
	RET
