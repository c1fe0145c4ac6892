using System.Text;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Node.Kubelet.Server.Spdy;

namespace MiniKube.Integration.Tests.Node;

/// <summary>The kubelet with the real containerd and malicious pods.</summary>
public sealed class NodeTests
{
    private const int Victims = 12;

    [Fact]
    public async Task Probes_and_health_checks_have_metrics()
    {
        await using var node = await RunningNode.StartAsync("""
              terminationGracePeriodSeconds: 0
              containers:
              - name: main
                image: busybox:1.35
                imagePullPolicy: Never
                command: [sleep, "1000"]
                readinessProbe: {exec: {command: ["true"]}, periodSeconds: 1, timeoutSeconds: 30}

            """);
        await node.SeeAsync(s => s.ContainerStatuses is [{ Ready: true }]);
        Assert.Contains("prober_probe_total{container=\"main\"", await node.GetAsync("metrics/probes"), StringComparison.Ordinal);
        Assert.Contains("kubernetes_healthcheck{name=\"ping\"", await node.GetAsync("metrics/slis"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_sub_path_never_leads_out_of_its_volume()
    {
        using var host = new TemporaryFolder();
        await File.WriteAllTextAsync(host["secret"], "of the host");
        // One container replaces "x" alternately by a folder and a link to a folder of the host, while the others mount it.
        var swap = $"cd /v; while :; do rm -rf x; ln -s {host.Path} x; rm x; mkdir x; done";
        var spec = new StringBuilder($"""
              restartPolicy: Never
              terminationGracePeriodSeconds: 0
              volumes: [{"{"}name: v, emptyDir: {"{}}"}]
              containers:
              - {"{"}name: swap, image: "busybox:1.35", imagePullPolicy: Never, command: [sh, -c, "{swap}"], volumeMounts: [{"{"}name: v, mountPath: /v{"}"}]{"}"}

            """);
        for (var i = 0; i < Victims; i++)
            spec.Append($$"""  - {name: c{{i}}, image: "busybox:1.35", imagePullPolicy: Never, command: [sh, -c, "cat /x/secret; echo done"], volumeMounts: [{name: v, mountPath: /x, subPath: x}]}""")
                .Append('\n');
        await using var node = await RunningNode.StartAsync(spec.ToString());
        await node.SeeAsync(
            s => s.ContainerStatuses?.Count(
                c => c.Name != "swap"
                    && (c.State?.Terminated is not null || c.State?.Waiting?.Reason == "CreateContainerConfigError")) == Victims);
        foreach (var container in (await node.StatusAsync())!.ContainerStatuses!.Where(
            c => c.Name != "swap" && c.State?.Terminated is not null))
            Assert.DoesNotContain("of the host", await node.LogAsync(container.Name), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_volumes_folder_is_mounted_by_sub_path_with_what_is_written_to_it()
    {
        await using var node = await RunningNode.StartAsync("""
              restartPolicy: Never
              volumes: [{name: v, emptyDir: {}}]
              initContainers:
              - {name: first, image: "busybox:1.35", imagePullPolicy: Never, command: [sh, -c, "echo one > /v/f; ln -s f /v/link"], volumeMounts: [{name: v, mountPath: /v, subPath: new/a}]}
              containers:
              - {name: main, image: "busybox:1.35", imagePullPolicy: Never, command: [cat, /f, /all/new/a/f], volumeMounts: [{name: v, mountPath: /f, subPath: new/a/link}, {name: v, mountPath: /all}]}

            """);
        await node.SeeAsync(s => s.Phase == "Succeeded");
        Assert.Equal("one\none\n", await node.LogAsync("main"));
    }

    [Fact]
    public async Task Files_from_the_API_are_on_a_tmpfs_that_containers_can_read()
    {
        await using var node = await RunningNode.StartAsync("""
              restartPolicy: Never
              securityContext: {runAsUser: 1234}
              volumes: [{name: v, downwardAPI: {items: [{path: ns, fieldRef: {fieldPath: metadata.namespace}}]}}]
              containers:
              - name: main
                image: "busybox:1.35"
                imagePullPolicy: Never
                command: [sh, -c, "cat /v/ns /f; stat -f -c ' %T' /v"]
                volumeMounts: [{name: v, mountPath: /v}, {name: v, mountPath: /f, subPath: ns}]

            """);
        await node.SeeAsync(s => s.Phase == "Succeeded");
        Assert.Equal("defaultdefault tmpfs\n", await node.LogAsync("main"));
    }

    [Fact]
    public async Task A_sub_path_cannot_add_folders_to_an_image()
    {
        await using var node = await RunningNode.StartAsync("""
              restartPolicy: Never
              volumes: [{name: v, image: {reference: "busybox:1.35", pullPolicy: Never}}]
              containers:
              - {name: bad, image: "busybox:1.35", imagePullPolicy: Never, command: ["true"], volumeMounts: [{name: v, mountPath: /v, subPath: planted}]}
              - {name: main, image: "busybox:1.35", imagePullPolicy: Never, command: [sh, -c, "ls /v/sh /planted 2>/dev/null; true"], volumeMounts: [{name: v, mountPath: /v, subPath: bin}]}

            """);
        await node.SeeAsync(s => s.ContainerStatuses?.Any(c => c.Name == "main" && c.State?.Terminated is not null) == true);
        Assert.Equal("/v/sh\n", await node.LogAsync("main"));
    }

    [Theory]
    [InlineData("crun")]
    [InlineData("runc")]
    public async Task The_pause_process_has_a_seccomp_filter_even_if_the_pod_names_no_profile(string runtime)
    {
        using var folder = new TemporaryFolder();
        await using var node = await RunningNode.StartAsync("""
              restartPolicy: Never
              shareProcessNamespace: true
              securityContext: {runAsUser: 10001, runAsGroup: 10001}
              containers:
              - name: main
                image: busybox:1.35
                imagePullPolicy: Never
                command: [sh, -c, "grep -e Name: -e Seccomp: /proc/1/status"]
                securityContext: {seccompProfile: {type: RuntimeDefault}}

            """, runc: runtime == "crun" ? await RunningContainerd.CrunAsync(folder) : runtime);
        await node.SeeAsync(s => s.Phase == "Succeeded");
        Assert.Equal("Name:\tpause\nSeccomp:\t2\n", await node.LogAsync("main"));
    }

    [Fact]
    public async Task A_pod_that_wants_a_user_namespace_is_refused_on_containerd_1_6()
    {
        await using var node = await RunningNode.StartAsync("""
              hostUsers: false
              containers: [{name: main, image: "busybox:1.35", imagePullPolicy: Never, command: ["true"]}]

            """);
        await node.HearAsync("Failed to create pod sandbox: can't set `spec.hostUsers: false`, runtime does not support user namespaces");
        await node.SeeAsync(s => s.ContainerStatuses?[0].State?.Waiting?.Reason == "ContainerCreating");
    }

    [Fact]
    public async Task Frames_that_would_kill_the_runtime_do_not_reach_it()
    {
        await using var node = await RunningNode.StartAsync("""
              terminationGracePeriodSeconds: 0
              containers: [{name: main, image: "busybox:1.35", imagePullPolicy: Never, command: [sleep, "100000"]}]

            """);
        await node.SeeAsync(s => s.Phase == "Running");
        byte[] settings = [0x80, 3, 0, 4, 0, 0, 0, 4, 0xFF, 0xFF, 0xFF, 0xFF];
        foreach (var early in new[] { true, false })
        {
            await using var bad = await node.ExecAsync("main", "cat");
            if (!early) await OpenStreamsAsync(bad);
            await bad.WriteAsync(settings);
            Assert.Equal("", await EverythingAsync(bad, 5));
            await node.CheckRuntimeAsync();
        }
        await using var good = await node.ExecAsync("main", "cat");
        await OpenStreamsAsync(good);
        await good.WriteAsync(SpdyFrame.Data(3, "hello"u8, fin: true));
        Assert.Equal("hello", await EverythingAsync(good, 5));
    }

    [Fact]
    public async Task An_end_is_shown_although_the_runtime_records_it_late()
    {
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder["runc"],
            "#!/bin/sh\nfor a in \"$@\"; do [ \"$a\" = delete ] && sleep 4 && break; done\nexec runc \"$@\"\n");
        File.SetUnixFileMode(folder["runc"], UnixFileMode.UserRead | UnixFileMode.UserExecute);
        // The periodic list of all containers must not be what finds it.
        await using var node = await RunningNode.StartAsync("""
              restartPolicy: Never
              containers: [{name: main, image: "busybox:1.35", imagePullPolicy: Never, command: ["true"]}]

            """, new TimeWithoutLongWaits(), folder["runc"]);
        await node.SeeAsync(s => s.Phase == "Succeeded");
    }

    // The error stream, standard input and standard output.
    private static async Task OpenStreamsAsync(Stream connection)
    {
        var headers = new SpdyHeaderWriter();
        foreach (var (id, type) in new[] { (1u, "error"), (3u, "stdin"), (5u, "stdout") })
            await connection.WriteAsync(SpdyFrame.SynStream(id, headers.Write(new Dictionary<string, string> { ["streamtype"] = type })));
    }

    /// <summary>Reads a stream until it or the connection ends.</summary>
    private static async Task<string> EverythingAsync(Stream connection, uint stream)
    {
        using var text = new MemoryStream();
        var frames = new SpdyFrameReader(connection);
        try
        {
            while (await frames.ReadAsync(CancellationToken.None) is { } frame)
            {
                if (frame.Type != SpdyFrameType.Data || frame.StreamId != stream) continue;
                text.Write(frame.Payload.Span);
                if (frame.Fin) break;
            }
        }
        catch (IOException)
        {
            // The kubelet has closed the connection.
        }
        return Encoding.UTF8.GetString(text.ToArray());
    }

    private sealed class TimeWithoutLongWaits : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime > TimeSpan.FromSeconds(2) ? Timeout.InfiniteTimeSpan : dueTime, period);
    }
}
