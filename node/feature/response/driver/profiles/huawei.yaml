# The port leaves its security groups for one that lets nothing pass, and gets them back. Address: https://vpc.REGION.myhuaweicloud.com
title: 华为云 VPC | Huawei Cloud VPC
via: http
sign: huawei
settings: {project: "", vpc: any, quarantine: ""}   # with a vpc, find looks only in its subnet that has the address
acts:
  isolate:
    settle: 20s
    find:
      - send: GET /v1/${project}/ports?fixed_ips=ip_address%3D${address}
        keep: {port: $.ports.id, groups: $.ports.security_groups}
    do:
      - send: PUT /v1/${project}/ports/${port}
        body: '{"port": {"security_groups": ${quarantine|list}}}'
    check:
      send: GET /v1/${project}/ports?id=${port}
      at: $.ports.security_groups
      present: ^${quarantine}$
    undo:
      - send: PUT /v1/${project}/ports/${port}
        body: '{"port": {"security_groups": ${groups|list}}}'
