using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Node.Kubelet.Protections.VerifiedPulls;
using MiniKube.Node.Kubelet.Runtime;
using Runtime.V1;
using static MiniKube.Integration.Tests.Node.ScriptedRegistry;

namespace MiniKube.Integration.Tests.Node;

/// <summary>containerd pulls the images, as in a cluster without <c>--multi-tenant</c>.</summary>
[SuppressMessage("Design", "CA1001", Justification = "xunit calls DisposeAsync.")]
public sealed class CriPullTests : IAsyncLifetime
{
    private static readonly AuthConfig Login = new() { Username = "me", Password = "right" };

    private readonly CriNode _node = new();
    private readonly byte[] _lower = RandomNumberGenerator.GetBytes(300_000), _upper = RandomNumberGenerator.GetBytes(3_000_000);
    private ScriptedRegistry _registry = null!;

    private byte[][] Layers => field ??= [LayerOf(("lower", _lower)), LayerOf(("upper", _upper))];

    public async ValueTask InitializeAsync() => _registry = await StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        await _registry.DisposeAsync();
    }

    [Fact]
    public async Task A_private_image_comes_through_a_mirror()
    {
        await _node.StartAsync();
        _registry.Publish("private", Layers);
        // Nothing listens on the port of the registry itself.
        RegistryMirror.Write(_node.Registries, [new RegistryMirror("127.0.0.1:1", new Uri($"http://{_registry.Address}"))]);

        await Assert.ThrowsAsync<RuntimeException>(() => _node.PullAsync("127.0.0.1:1/private:1"));
        await _node.PullAsync("127.0.0.1:1/private:1", Login);

        RequireFiles();
    }

    [Fact]
    public async Task A_private_image_comes_through_a_proxy()
    {
        // The registry also answers the requests that it gets as a proxy. Only a proxy can resolve this name.
        await _node.StartAsync(("HTTP_PROXY", $"http://{_registry.Address}"), ("NO_PROXY", "none"));
        _registry.Publish("private", Layers);
        var settings = Directory.CreateDirectory(Path.Combine(_node.Registries, "registry.invalid"));
        await File.WriteAllTextAsync(Path.Combine(settings.FullName, "hosts.toml"), "server = 'http://registry.invalid'\n[host]");

        await Assert.ThrowsAsync<RuntimeException>(() => _node.PullAsync("registry.invalid/private:1"));
        await _node.PullAsync("registry.invalid/private:1", Login);

        RequireFiles();
    }

    [Fact]
    public async Task A_power_cut_during_a_pull_leaves_no_broken_image()
    {
        await _node.StartAsync();
        var name = _registry.Publish("app", Layers);
        var (path, archive) = (PathOf("app", Layers[1]), Gzip(Layers[1]));
        _registry.Routes[path] = async http =>
        {
            http.Response.ContentLength = archive.Length;
            await http.Response.Body.WriteAsync(archive.AsMemory(0, 2_000_000));
            await Task.Delay(Timeout.Infinite, http.RequestAborted);
        };
        var interrupted = _node.PullAsync(name);
        await _node.WaitUntilAsync(() => _node.Unpacked("lower") is [var file] && new FileInfo(file).Length == _lower.Length);
        await _node.CtrAsync("snapshots", "prepare", "commits-the-journal");

        await _node.CutPowerAsync();

        await Assert.ThrowsAsync<RuntimeException>(() => interrupted);
        _registry.Routes[path] = Sending(archive);
        await _node.StartAsync();
        await _node.PullAsync(name);
        RequireFiles();
    }

    [Fact]
    public async Task An_image_is_on_the_disk_when_its_pull_has_returned()
    {
        await _node.StartAsync();
        await _node.PullAsync(_registry.Publish("app", Layers));

        await _node.CutPowerAsync();

        await _node.StartAsync();
        RequireFiles();
    }

    [Theory]
    [InlineData("layer", true)]
    [InlineData("layer, archive", false)]
    [InlineData("layer, archive, container", false)]
    [InlineData("layer, every blob", false)]
    public async Task A_damaged_image_is_unpacked_or_pulled_again(string damage, bool isRepairedInPlace)
    {
        await _node.StartAsync();
        var name = _registry.Publish("app", Layers);
        var image = await _node.PullAsync(name);
        if (damage.EndsWith("container", StringComparison.Ordinal)) await _node.CtrAsync("containers", "create", name, "ended", "/run");
        await _node.CollectGarbageAsync();
        var blobs = $"{_node.Root}/io.containerd.content.v1.content/blobs";
        string[] damaged = damage == "layer" ? []
            : damage.EndsWith("every blob", StringComparison.Ordinal) ? Directory.GetFiles($"{blobs}/sha256")
            : [$"{blobs}/{Digests.Of(Gzip(Layers[0])).Replace(':', '/')}"];
        foreach (var file in damaged.Concat(_node.Unpacked("lower"))) await File.WriteAllBytesAsync(file, []);
        await _node.StopAsync();
        await _node.StartAsync();

        if (!damage.EndsWith("every blob", StringComparison.Ordinal)) Assert.Equal(isRepairedInPlace, await _node.IsIntactAsync(image));
        if (!isRepairedInPlace) await _node.PullAsync(name);

        await _node.CollectGarbageAsync();
        RequireFiles();
    }

    [Fact]
    public async Task The_layers_of_a_damaged_configuration_are_collected_before_the_next_pull_can_count_on_them()
    {
        await _node.StartAsync();
        var name = _registry.Publish("app", Layers);
        var image = await _node.PullAsync(name);
        foreach (var file in Directory.GetFiles($"{_node.Root}/io.containerd.content.v1.content/blobs/sha256"))
            await File.WriteAllBytesAsync(file, []);
        await _node.StopAsync();
        await _node.StartAsync();
        var path = $"/v2/app/blobs/{image.Id}";
        var send = _registry.Routes[path];
        string[]? leftOver = null;
        _registry.Routes[path] = http =>
        {
            leftOver ??= _node.Unpacked("lower");
            return send(http);
        };

        await _node.PullAsync(name);

        Assert.NotNull(leftOver);
        Assert.Empty(leftOver);
        RequireFiles();
    }

    [Fact]
    public async Task A_damaged_layer_that_two_images_share_is_pulled_again_for_both()
    {
        await _node.StartAsync();
        string[] names = [_registry.Publish("app", Layers), _registry.Publish("other", [Layers[0], NewLayer()])];
        foreach (var name in names) await _node.PullAsync(name);
        var archive = $"{_node.Root}/io.containerd.content.v1.content/blobs/{Digests.Of(Gzip(Layers[0])).Replace(':', '/')}";
        foreach (var file in _node.Unpacked("lower").Append(archive)) await File.WriteAllBytesAsync(file, []);
        await _node.StopAsync();
        await _node.StartAsync();

        foreach (var name in names) Assert.True(await _node.IsIntactAsync(await _node.PullAsync(name)));

        await _node.CollectGarbageAsync();
        RequireFiles();
    }

    private void RequireFiles()
    {
        Assert.Equal(_lower, File.ReadAllBytes(Assert.Single(_node.Unpacked("lower"))));
        Assert.Contains(_node.Unpacked("upper"), file => File.ReadAllBytes(file).SequenceEqual(_upper));
    }
}
