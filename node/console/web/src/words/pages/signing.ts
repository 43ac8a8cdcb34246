import type { Words } from '..'

// Texts for the dialog that asks for a one-time code before the user signs with their own SM2 key.
export default {
  signing: {
    code: ['动态口令', 'One-time code'],
    help: [
      '用于解密本人的 SM2 签名密钥，2 分钟内无需再次验证。',
      'Unlocks your SM2 signing key. You will not be asked again for 2 minutes.',
    ],
  },
} satisfies Words
