using System.Globalization;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using MiniKube.Node.Kubelet.Registration;

namespace MiniKube.Integration.Tests.Node;

public sealed class ConfiguredNodeTests
{
    [Fact]
    public async Task A_configuration_reaches_the_cgroup_the_container_and_the_port()
    {
        await using var node = await RunningNode.StartAsync("""
              terminationGracePeriodSeconds: 0
              securityContext: {sysctls: [{name: kernel.msgmax, value: "4321"}]}
              containers:
              - name: main
                image: busybox:1.35
                imagePullPolicy: Never
                command: [sh, -c, "grep Seccomp: /proc/self/status; cat /proc/sys/kernel/msgmax; sleep 1000"]

            """, configuration: """
            kubeReserved: {memory: 100Mi}
            systemReserved: {memory: 200Mi}
            seccompDefault: true
            allowedUnsafeSysctls: [kernel.msg*]
            tlsMinVersion: VersionTLS13
            streamingConnectionIdleTimeout: 1s
            """);
        await node.SeeAsync(s => s.Phase == "Running");
        await node.WaitUntilAsync(async () => (await node.LogAsync("main")).Count(c => c == '\n') == 2);
        Assert.Equal("Seccomp:\t2\n4321\n", await node.LogAsync("main"));

        string[] limits =
        [
            $"/sys/fs/cgroup{node.CgroupRoot}/kubepods/memory.max",
            $"/sys/fs/cgroup/memory{node.CgroupRoot}/kubepods/memory.limit_in_bytes",
        ];
        var machine = MachineFacts.Read("/");
        Assert.Equal(machine.MemoryBytes - machine.HugePages.Bytes.Values.Sum() - (300 << 20),
            long.Parse(await File.ReadAllTextAsync(limits.First(File.Exists)), CultureInfo.InvariantCulture));

        using var tcp = new TcpClient();
        await tcp.ConnectAsync("127.0.0.1", node.Port);
        await using var tls = new SslStream(tcp.GetStream());
        var isAnswered = false;
        var old = new SslClientAuthenticationOptions
        {
            TargetHost = "localhost",
#pragma warning disable CA5398 // The server must refuse this version.
            EnabledSslProtocols = SslProtocols.Tls12,
#pragma warning restore CA5398
            RemoteCertificateValidationCallback = (_, certificate, _, _) => isAnswered = certificate is not null,
        };
        await Assert.ThrowsAnyAsync<SystemException>(() => tls.AuthenticateAsClientAsync(old));
        Assert.False(isAnswered);

        // Only the kubelet can end this session.
        await using var session = await node.ExecAsync("main", "cat");
        Assert.True(await Record.ExceptionAsync(() => session.CopyToAsync(Stream.Null).WaitAsync(TimeSpan.FromMinutes(2)))
            is null or IOException);
    }
}
