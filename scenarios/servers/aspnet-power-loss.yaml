squall: 2
name: aspnet-power-loss
summary: An ASP.NET Core service loses writes that it has flushed but not synced
description: >
  Does FileStream.Flush() make a write durable? No. It only hands the data to the kernel, so a power
  loss discards acknowledged writes. In the control, the service calls Flush(true), which syncs the
  file. The service has ASP.NET Core's default configuration.
labels: {class: durability, tier: server}
time: {warmup: 0s, limit: 5s, cpuLimit: 5m}

system:
  groups:
    - name: web
      model: process
      nodes: 1
      options:
        protocol: none
        requires: {dotnet: dotnet-sdk}
        files:
          data.log: ""
          service.csproj: |
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup>
                <TargetFramework>net$(BundledNETCoreAppTargetFrameworkVersion)</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <UseAppHost>false</UseAppHost>
              </PropertyGroup>
            </Project>
        # The service is compiled once, and again when its source changes.
        setup: [sh, -ec, 'cp "$0" . && DOTNET_CLI_TELEMETRY_OPTOUT=1 dotnet build --disable-build-servers -o bin', ./aspnet_service.cs]
        command: [dotnet, bin/service.dll]
        ready: {port: 8080}

    - name: app
      model: process
      nodes: 1
      options:
        protocol: client
        command: [/usr/bin/python3, ./http_client.py]
        environment: {URL: "http://web-1:8080"}

load:
  writes: {rate: 20/s, target: app, workload: {recordCount: 20, updateProportion: 60%}}

faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, at: 2s, duration: 200ms}
sweep:
  flush=system.groups.web.options.arguments.web-1: [--FlushToDisk=false, --FlushToDisk=true]

checks:
  - always: {invariant: no-lost-acked-write}
thresholds:
  success: ["rate > 50%"]
expect: {violated: [no-lost-acked-write], cells: ["flush=--FlushToDisk=false"]}
seeds: 1..3
captions:
  flush=--FlushToDisk=false: Flush()
  flush=--FlushToDisk=true: Flush(true)
