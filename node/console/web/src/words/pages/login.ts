import type { Words } from '..'

// Texts for the login page and the lock screen; a pass lets a user of a parent site log in as a visitor.
export default {
  login: {
    step: ['第 {n} 步，共 2 步', 'Step {n} of 2'],
    title: ['登录', 'Log in'],
    name: ['用户名', 'Username'],
    password: ['口令', 'Password'],
    captcha: ['图中的数字', 'Digits in the image'],
    captcha_alt: [
      '五个斜写的数字，看不见时找管理员要一次性链接',
      'Five slanted digits. If you cannot see them, ask an administrator for a one-time link',
    ],
    new_captcha: ['换一张', 'New image'],
    next: ['下一步', 'Next'],
    submit: ['登录', 'Log in'],
    with_provider: ['用{name}登录', 'Log in with {name}'],
    with_pass: ['凭上级通行证登录', 'Log in with a pass'],
    pass_help: [
      '在上级控制台“我的账号”里领通行证，贴在这里',
      'Get a pass under “My account” at the parent site and paste it here',
    ],
    with_local_account: ['用本站账号登录', 'Use a local account'],
    first_step_done: ['第一步已通过', 'First step complete'],
    switch_account: ['切换账号', 'Switch account'],
    method: {
      code: ['动态口令', 'One-time code'],
      certificate: ['国密证书', 'SM2 certificate'],
      passkey: ['通行密钥', 'Passkey'],
    },
    second_step: {
      code: ['输入动态口令', 'Enter your one-time code'],
      certificate: ['出示国密证书', 'Use your SM2 certificate'],
      passkey: ['出示通行密钥', 'Use your passkey'],
      recovery: ['输入恢复码', 'Enter a recovery code'],
    },
    help: {
      code: [
        '打开手机上的验证器，输入 6 位数字，输完自动登录。',
        'Enter the 6-digit code from your authenticator app. You will be logged in automatically.',
      ],
      certificate: [
        '插上 UKey，用国密浏览器打开本页。',
        'Plug in your USB key and open this page in a browser that supports TLCP.',
      ],
      passkey: [
        '按浏览器的提示，触摸安全密钥或验证指纹。',
        'When your browser prompts you, touch your security key or use your fingerprint.',
      ],
    },
    // Keyed by the API's hints on a failed login; `picture` is the CAPTCHA.
    denied: {
      picture: ['图中的数字错误', 'The digits do not match the image'],
      password: ['用户名或口令错误', 'Incorrect username or password'],
      code: ['验证失败：输入错误或已使用', 'The code is incorrect or has already been used'],
      device: ['设备未响应或操作已取消', 'The device did not respond, or the request was cancelled'],
    },
    method_not_set_up: [
      '该账号未绑定此方式，登录后可在“我的账号”中绑定。',
      'This method is not set up for your account. After logging in, add it under “My account”.',
    ],
    passkeys_need_host_name: [
      '通行密钥要用域名打开控制台（本机是 localhost），浏览器不认 IP 地址。',
      'To use passkeys, open the console by host name (localhost on this machine), not by IP address.',
    ],
    recovery: ['使用恢复码', 'Use a recovery code'],
    use_second_factor: ['使用双因素认证', 'Use a second factor'],
    lock_rule: [
      '连续失败 {failures} 次锁定 {locked_minutes} 分钟',
      '{failures} failed attempts lock the account for {locked_minutes} minutes',
    ],
    attempts_left: [
      '连续失败 {failures} 次锁定 {locked_minutes} 分钟，还可试 {left} 次',
      '{left} of {failures} attempts left',
    ],
    locked: [
      '失败次数过多，锁定到 {at}。等到那时，或联系系统管理员解锁。',
      'Too many failed attempts. Locked until {at}. Wait, or ask a system administrator to unlock the account.',
    ],
    code_countdown: ['{n} 秒后换新的一组', 'new code in {n} s'],
    last_login: [
      '上次登录：{at}，来自 {from}。不是你？立即联系安全管理员。',
      'Last login {at} from {from}. Not you? Contact a security administrator immediately.',
    ],
    encrypted: ['加密连接，口令不以明文传送', 'Encrypted connection; your password is not sent in cleartext'],
    unencrypted: ['本机连接，未加密', 'Local connection, not encrypted'],
    tier: {
      province: ['省', 'Province'],
      city: ['市', 'City'],
      county: ['县区', 'County'],
    },
  },
  lock: {
    title: ['屏幕已锁', 'Screen locked'],
    help: [
      '页面和未提交的内容已保留，验证身份后即可解锁。',
      'Your page and unsaved input are preserved. Verify your identity to unlock.',
    ],
    password_or_code: ['口令或动态口令', 'Password or one-time code'],
    pass_or_code: ['新的通行证或动态口令', 'New pass or one-time code'],
    unlock: ['解锁', 'Unlock'],
    switch_account: ['切换账号', 'Switch account'],
    still_receiving: ['告警照常接收，危急的仍有提示音', 'Alerts still arrive, and critical ones still play a sound'],
    new_alerts: ['锁屏后新增 {n} 条告警', 'Alerts since the screen locked: {n}'],
    disconnected: ['实时已断，解锁后才能再收到告警', 'Live updates disconnected. Unlock to receive alerts again'],
  },
} satisfies Words
