import { expect, test } from 'vitest'
import { stripSyslogHeader } from './syslog'

test.each([
  ['<13>1 2026-12-17T09:08:00.1+08:00 oa portal 12 - - \ufeff用户张三登录失败', '用户张三登录失败'],
  ['<13>1 2026-12-17T09:08:00Z oa root - - [timeQuality tzKnown="1" a="\\]"][b] hello [x]', 'hello [x]'],
  ['<38>Dec  7 09:08:00 oa sshd[12]: Failed password: root', 'Failed password: root'],
  ['2026-12-17T09:08:00+08:00 oa kernel: IN=eth0', 'IN=eth0'],
  ['<190>Dec 17 2026 09:08:00 FW1 %%01SHELL/5/CMD(l): saved', 'FW1 %%01SHELL/5/CMD(l): saved'],
  ['<13>error: disk full', 'error: disk full'],
  ['error: disk full', 'error: disk full'],
  ['<13>1 - oa app - - [only data="1"]', '<13>1 - oa app - - [only data="1"]'],
])('%s', (line, message) => expect(stripSyslogHeader(line)).toBe(message))
