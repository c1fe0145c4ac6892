using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Twins.Tests.Proxy;

/// <summary>A network namespace without a way out of the machine. Needs root.</summary>
internal sealed class NetworkNamespace : IAsyncDisposable
{
    public string Name { get; } = "proxy-twin-" + Guid.NewGuid().ToString("N")[..8];

    public string File => $"/run/netns/{Name}";

    /// <summary>The kernel would otherwise limit the refusals that it sends, and redirect packets around the node.</summary>
    public async Task CreateAsync()
    {
        await RunAsync("ip", "netns", "add", Name);
        await RunAsync("""
            ip link set lo up; cd /proc/sys/net/ipv4
            for name in icmp_ratemask icmp_ratelimit conf/all/send_redirects conf/default/send_redirects; do echo 0 >$name; done
            """);
    }

    public Task RunAsync(string script) => RunAsync("nsenter", $"--net={File}", "sh", "-ec", script);

    public Socket Open(bool isUdp, string address, int port = 0)
    {
        var socket = NamespaceSockets.Open(File, AddressFamily.InterNetwork, isUdp ? SocketType.Dgram : SocketType.Stream, default);
        socket.Bind(new IPEndPoint(IPAddress.Parse(address), port));
        return socket;
    }

    public async ValueTask DisposeAsync() => await RunAsync("ip", "netns", "delete", Name);

    private static async Task RunAsync(string program, params string[] arguments)
    {
        var result = await Programs.RunAsync(new ProcessStartInfo(program, arguments), null, default);
        if (result.ExitCode != 0) throw new IOException($"{program} {string.Join(' ', arguments)}: {result.Error}");
    }
}
