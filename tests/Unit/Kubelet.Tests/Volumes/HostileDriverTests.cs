using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.CsiDriver;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Node.Kubelet.Volumes.Types.Csi;
using PluginRegistration.V1;
using NodeInfo = Csi.V1.NodeGetInfoResponse;

namespace MiniKube.Kubelet.Tests.Volumes;

/// <summary>A CSI driver that misbehaves does not harm the kubelet or the other drivers.</summary>
public sealed class HostileDriverTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-csi-").FullName;
    private readonly List<Socket> _sockets = [];
    private readonly CsiDrivers _drivers = new();
    private readonly KubeletPaths _paths;
    private readonly PluginRegistrations _plugins;

    public HostileDriverTests()
    {
        _paths = new KubeletPaths(_folder, Path.Combine(_folder, "logs"));
        Directory.CreateDirectory(_paths.PluginRegistry);

        // Calls never time out by this clock.
        _plugins = new PluginRegistrations(_paths, _drivers, (_, _) => Task.CompletedTask, new Tomorrow(), NullLogger.Instance);
    }

    public void Dispose()
    {
        foreach (var socket in _sockets) socket.Dispose();
        foreach (var driver in _drivers.List()) driver.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData("Disk.example.com", "/csi.sock", null)]
    [InlineData("disk.example.com", "", null)]
    [InlineData("../../pods", "/csi.sock", "invalid driver name")]
    [InlineData("", "/csi.sock", "invalid driver name")]
    [InlineData("disk.example.com", "host/csi.sock", "the endpoint")]
    [InlineData("disk.example.com", "/a\nb", "the endpoint")]
    public void Names_and_endpoints_are_checked(string name, string endpoint, string? problem)
    {
        var info = new PluginInfo { Type = "CSIPlugin", Name = name, Endpoint = endpoint, SupportedVersions = { "1.0.0" } };
        Assert.Equal(problem, PluginRules.WhyRefused(info, "socket")?[..(problem?.Length ?? 0)]);
    }

    [Fact]
    public void What_would_make_the_objects_of_the_node_invalid_is_refused()
    {
        Assert.Null(PluginRules.WhyRefused(InZone("a")));
        Assert.NotNull(PluginRules.WhyRefused(InZone("a/b")));
        Assert.NotNull(PluginRules.WhyRefused(new NodeInfo()));
        Assert.NotNull(PluginRules.WhyRefused(new NodeInfo { NodeId = new string('x', 257) }));
    }

    [Fact]
    public void A_topology_does_not_change_the_labels_that_a_node_has()
    {
        var labels = new Dictionary<string, string> { ["zone"] = "a" };
        Assert.Single(CsiNodeObject.NewLabels(new Dictionary<string, string>(), InZone("a")));
        Assert.Empty(CsiNodeObject.NewLabels(labels, InZone("a")));
        Assert.Throws<VolumeException>(() => CsiNodeObject.NewLabels(labels, InZone("b")));
    }

    [Theory]
    [InlineData("id", "zone", new string[0])]
    [InlineData("new", "zone", new[] { "other", "other,disks" })]
    [InlineData("id", "rack", new[] { "other", "other,disks" })]
    public void A_driver_with_a_new_ID_or_topology_is_removed_before_it_is_written_again(string id, string key, string[] writes)
    {
        static CSINodeSpec Spec(string id, string key) => new()
        {
            Drivers = [new() { Name = "other", NodeID = "id" }, new() { Name = "disks", NodeID = id, TopologyKeys = [key] }],
        };
        var updates = CsiNodeObject.Updates(Spec("id", "zone"), Spec(id, key));
        Assert.Equal(writes, updates.Select(spec => string.Join(',', spec.Drivers.Select(d => d.Name))));
    }

    [Fact]
    public async Task A_socket_that_never_answers_does_not_delay_a_driver()
    {
        Bind("silent.sock").Listen();
        await using var driver = await RunningDriver.StartAsync(_paths.PluginRegistry, _folder);
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        Task look = _plugins.LookAsync(stop.Token);
        while (_drivers.List().Count == 0 && !look.IsCompleted) await Task.Delay(5);
        await stop.CancelAsync();
        await look.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.Single(_drivers.List());
    }

    [Fact]
    public async Task Many_dead_sockets_are_asked_in_turns_and_a_new_driver_first()
    {
        for (var i = 0; i < PluginRegistrations.MostDrivers * 2; i++) Bind($"{i}.sock");
        Assert.False(await _plugins.LookAsync(default));
        Assert.False(await _plugins.LookAsync(default));
        await using var driver = await RunningDriver.StartAsync(_paths.PluginRegistry, _folder);
        await _plugins.LookAsync(default);
        Assert.Single(_drivers.List());
    }

    [Fact]
    public async Task The_folder_of_the_sockets_may_disappear()
    {
        Directory.Delete(_paths.PluginRegistry);
        Assert.True(await _plugins.LookAsync(default));
    }

    private static NodeInfo InZone(string zone) => new() { NodeId = "n", AccessibleTopology = new() { Segments = { ["zone"] = zone } } };

    private Socket Bind(string name)
    {
        _sockets.Add(new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified));
        _sockets[^1].Bind(new UnixDomainSocketEndPoint(Path.Combine(_paths.PluginRegistry, name)));
        return _sockets[^1];
    }

    private sealed class Tomorrow : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddDays(1);
    }
}
