import type { Words } from '..'

export default {
  room: {
    title: ['机房环境', 'Machine room'],
    none: ['近一小时未收到温湿度和电源读数', 'no readings of temperature, humidity or power in the last hour'],
    metric: {
      temperature: ['温度', 'Temperature'],
      humidity: ['湿度', 'Humidity'],
      charge: ['电池电量', 'Battery charge'],
      on_battery: ['电池供电时长', 'Time on battery'],
    },
    within: ['正常（{range}）', 'normal ({range})'],
    beyond: ['超出正常范围（{range}）', 'outside the normal range ({range})'],
  },
} satisfies Words
