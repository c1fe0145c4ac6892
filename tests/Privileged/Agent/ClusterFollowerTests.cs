using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Node.Agent;

namespace MiniKube.Agent.Tests;

/// <summary>With the real HAProxy, in a network namespace of its own.</summary>
public sealed class ClusterFollowerTests : IDisposable
{
    private static readonly ControlPlaneMachine One = new("one", "127.0.1.1"), Two = new("two", "127.0.1.2"),
        Three = new("three", "127.0.1.3");

    private readonly ClusterPaths _paths = new(Directory.CreateTempSubdirectory("mk-agent").FullName);
    private readonly Process _balancer;

    public ClusterFollowerTests()
    {
        _paths.CreateFolders();
        var list = ControlPlaneList.Empty.With([One]);
        list.Save(_paths);
        File.WriteAllText(LoadBalancerProcess.ConfigFile(_paths), MachineBalancer.Config(list, _paths));
        _balancer = Process.Start("unshare",
            ["--net", "sh", "-c", "ip link set lo up && exec haproxy -q -db -n 100 -f \"$0\"", LoadBalancerProcess.ConfigFile(_paths)]);
    }

    public void Dispose()
    {
        _balancer.Kill();
        _balancer.WaitForExit();
        _balancer.Dispose();
        Directory.Delete(_paths.Root, recursive: true);
    }

    [Fact]
    public async Task The_running_balancer_and_its_file_follow_the_control_plane()
    {
        await using var api = await FakeApi.StartAsync();
        await using var client = api.Client();
        var follower = new ClusterFollower(_paths, new InformerFactory(client, NullLoggerFactory.Instance, TimeProvider.System),
            TimeProvider.System, NullLogger.Instance);
        var settings = ClusterSettings.Of(new ClusterSpec().On(new MachineSpec { Name = "w", Address = "192.0.2.9" }), _paths);
        while (!File.Exists(MachineBalancer.Socket(_paths)) && !_balancer.HasExited) await Task.Delay(20);

        await follower.FollowAsync(new ClusterRecord(settings, [One, Two, Three]), CancellationToken.None);
        Assert.Equal([One.Address, Two.Address, Three.Address], await ServersAsync());

        await follower.FollowAsync(new ClusterRecord(settings, [Two, Three]), CancellationToken.None);
        await follower.FollowAsync(new ClusterRecord(settings, []), CancellationToken.None);
        Assert.Equal([Two.Address, Three.Address], await ServersAsync());
        Assert.Equal([Two, Three], ControlPlaneList.Load(_paths).Machines);
        Assert.DoesNotContain(One.Address, await File.ReadAllTextAsync(LoadBalancerProcess.ConfigFile(_paths)), StringComparison.Ordinal);
    }

    /// <summary>The addresses of the servers that are not in maintenance, which is the lowest bit of their administrative state.</summary>
    private async Task<IEnumerable<string>> ServersAsync()
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(MachineBalancer.Socket(_paths)));
        await socket.SendAsync(Encoding.ASCII.GetBytes("show servers state apiservers\n"));
        using var reader = new StreamReader(new NetworkStream(socket));
        return from line in (await reader.ReadToEndAsync()).Split('\n')
               let columns = line.Split(' ')
               where columns is [_, "apiservers", ..] && (int.Parse(columns[6], provider: null) & 1) == 0
               select columns[4];
    }
}
