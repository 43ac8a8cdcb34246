import type { Words } from '..'

export default {
  signing: {
    code: ['动态口令', 'One-time code'],
    help: [
      '用于解密本人的 SM2 签名密钥，2 分钟内无需再次验证。',
      'It decrypts your own SM2 signing key for 2 minutes.',
    ],
  },
} satisfies Words
