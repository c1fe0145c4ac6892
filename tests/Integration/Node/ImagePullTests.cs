using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Fakes;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Node.Kubelet.Cleanup;
using MiniKube.Node.Kubelet.Protections.VerifiedPulls;
using MiniKube.Node.Kubelet.Registration;
using MiniKube.Node.Kubelet.Runtime;
using Runtime.V1;
using static MiniKube.Integration.Tests.Node.ScriptedRegistry;

namespace MiniKube.Integration.Tests.Node;

public sealed class ImagePullTests(PullingNode node) : IClassFixture<PullingNode>, IAsyncLifetime
{
    private static readonly AuthConfig Login = new() { Username = "owner", Password = "secret" };
    private readonly byte[] _base = NewLayer(), _top = NewLayer();
    private ScriptedRegistry _registry = null!;

    public async ValueTask InitializeAsync() => _registry = await StartAsync();

    public async ValueTask DisposeAsync() => await _registry.DisposeAsync();

    [Fact]
    public async Task A_pod_sees_the_files_of_all_layers_without_those_that_were_deleted()
    {
        // A static busybox has no libraries.
        var busybox = Programs.Find("busybox")!;
        var libraries = (await Tool.RunAsync("ldd", [busybox])).Output.Split().Where(word => word.StartsWith('/'));
        var lower = LayerOf([("busybox", await File.ReadAllBytesAsync(busybox)), ("data/kept", []), ("data/deleted", []),
            .. libraries.Select(file => (file[1..], File.ReadAllBytes(file)))]);
        var upper = LayerOf(("data/.wh.deleted", []), ("data/added", []));
        var name = _registry.Publish("app", [lower, upper], compress: layer => [.. Gzip(layer[..1000]), .. Gzip(layer[1000..])]);
        await using var other = await RunningNode.StartAsync(
            $"  restartPolicy: Never\n  containers: [{{name: c, image: '{name}', command: [/busybox, ls, /data]}}]");

        await other.SeeAsync(s => s.Phase is "Succeeded" or "Failed" || s.ContainerStatuses?[0].State?.Waiting?.Message is not null);

        Assert.Equal("added\nkept\n", await other.LogAsync("c"));
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(1)]
    [InlineData(200_000)]
    public Task A_layer_must_have_the_size_in_the_manifest(int extraBytes)
    {
        byte[] Padded(int bytes) => [.. Gzip(_base), .. new byte[100_000 + bytes]];
        var name = _registry.Publish("app", [_base], compress: _ => Padded(0));
        _registry.Routes["/v2/app/blobs/" + Digests.Of(Padded(0))] = Sending(Padded(extraBytes));
        return RefusesAsync(name, "size does not match the manifest");
    }

    [Fact]
    public async Task A_pull_survives_a_busy_registry_and_a_broken_connection()
    {
        var name = _registry.Publish("app", [_base]);
        var (requests, blob) = (0, Gzip(_base));
        _registry.Routes[PathOf("app", _base)] = http =>
        {
            (http.Response.StatusCode, http.Response.ContentLength) = (++requests == 1 ? 429 : 200, blob.Length);
            return http.Response.Body.WriteAsync(requests == 2 ? blob[..^100] : blob).AsTask();
        };
        await node.PullAsync(name);
        Assert.Equal(3, requests);
    }

    [Fact]
    public async Task A_manifest_must_match_the_digest_in_the_name()
    {
        _registry.Publish("app", [_base]);
        _registry.Routes["/v2/app/manifests/" + Digests.Of("other")] = _registry.Routes["/v2/app/manifests/1"];
        await RefusesAsync($"{_registry.Address}/app@{Digests.Of("other")}", "does not match the digest");
    }

    [Fact]
    public async Task An_image_cannot_use_a_private_layer_that_its_registry_does_not_have()
    {
        await node.PullAsync(_registry.Publish("private", [_base]), Login);
        var thief = _registry.Publish("thief", [_base, _top]);
        _registry.Routes[PathOf("thief", _base)] = Sending(Gzip(NewLayer()));

        await RefusesAsync(thief, "does not match the digest");
        await node.PullAsync(_registry.Publish("honest", [_base, _top]));
    }

    [Theory]
    [InlineData("private")]
    [InlineData("public")]
    public async Task A_layer_cannot_have_the_name_of_a_snapshot_of_several_layers(string repository)
    {
        await node.PullAsync(_registry.Publish(repository, [_base, _top]), repository == "private" ? Login : null);
        var chain = Encoding.ASCII.GetBytes($"{Digests.Of(_base)} {Digests.Of(_top)}");
        await RefusesAsync(_registry.Publish("thief", [chain]), "not the digest of a layer");
    }

    [Theory]
    [InlineData(""","RootFS":{}""", 1, "ambiguous")]
    [InlineData(""","rootf\u017f":{}""", 1, "ambiguous")]
    [InlineData(""","a":{}""", 10_000, "at most 20000 tokens")]
    [InlineData(" ", ImageJson.MaxBytes, "at most 1048576 bytes")]
    public Task A_configuration_that_is_ambiguous_or_huge_is_refused(string field, int times, string reason) =>
        RefusesAsync(_registry.Publish("app", [_base], string.Concat(Enumerable.Repeat(field, times))), reason);

    [Theory]
    [InlineData("private", "private")]
    [InlineData("public", "private")]
    public async Task A_layer_that_is_public_or_from_the_same_repository_is_downloaded_once(string first, string second)
    {
        await node.PullAsync(_registry.Publish(first, [_base]), first == "private" ? Login : null);
        var name = _registry.Publish(second, [_base, _top, _top]);
        _registry.Routes.TryRemove(PathOf(second, _base), out _);
        await node.CollectGarbageAsync();

        var image = await node.PullAsync(name, Login);

        Assert.Equal([name], image.RepoTags);
        Assert.Equal(image.Id, (await node.PullAsync(image.RepoDigests.Single(), Login)).Id);
    }

    [Theory]
    [InlineData("private", false)]
    [InlineData("public", true)]
    public async Task An_image_is_private_only_if_its_registry_requires_credentials(string repository, bool isPublic)
    {
        var name = _registry.Publish(repository, [_base]);
        Assert.Equal(isPublic, await node.IsPublicAsync(name, await node.PullAsync(name, Login)));
        Assert.Equal(isPublic, await Record.ExceptionAsync(() => node.PullAsync(name)) is null);
    }

    [Fact]
    public async Task A_stalled_layer_does_not_block_another_pull_of_it()
    {
        using var stop = new CancellationTokenSource();
        var name = _registry.Publish("slow", [_base]);
        var stalled = Stall(PathOf("slow", _base), _base);
        var pull = node.PullAsync(name, cancellationToken: stop.Token);
        await await Task.WhenAny(stalled, pull);

        await node.PullAsync(_registry.Publish("app", [_base]));

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => pull);
    }

    [Fact]
    public async Task A_pull_that_fills_the_disk_ends_and_leaves_nothing()
    {
        var name = _registry.Publish("app", [_base, _top]);
        var stalled = Stall(PathOf("app", _top), _top);

        var error = await Assert.ThrowsAsync<RuntimeException>(() => node.PullAsync(name, shares: node.Shares(_ => !stalled.IsCompleted)));

        Assert.Contains("no space left", error.Message, StringComparison.Ordinal);
        await node.CollectGarbageAsync();
        Assert.DoesNotContain("pull-", await node.CtrAsync("content", "active"), StringComparison.Ordinal);
        Assert.DoesNotContain(Digests.Of(_base), await node.CtrAsync("snapshots", "list"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_pull_frees_what_an_interrupted_one_has_left()
    {
        await node.CtrAsync("leases", "create", "--id", "pull-interrupted");
        await node.PullAsync(_registry.Publish("app", [_base]));
        Assert.DoesNotContain("pull-", await node.CtrAsync("leases", "list"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_images_of_a_namespace_leave_disk_space_for_others()
    {
        await node.PullAsync(_registry.Publish("large", [_base, _top, NewLayer()]), owner: "large");
        var (name, shares) = (_registry.Publish("app", [_base, NewLayer()]), node.Shares(reserve => reserve.Bytes < 800_000));

        var error = await Assert.ThrowsAsync<RuntimeException>(() => node.PullAsync(name, null, shares, "large"));

        Assert.Contains("no space left", error.Message, StringComparison.Ordinal);
        await node.PullAsync(name, null, shares, "small");
    }

    [Fact]
    public async Task A_namespace_with_too_many_images_gets_more_only_after_its_unused_ones_are_removed()
    {
        var time = new FakeTimeProvider();
        var shares = node.Shares(_ => true, maxMemory: 900_000, time);
        var (first, second) = (_registry.Publish("first", [_base], new string(' ', 900_000)), _registry.Publish("second", [_base]));
        await node.PullAsync(first, null, shares, "many");
        var other = await node.PullAsync(_registry.Publish("other", [_top]), null, shares, "few");

        await Assert.ThrowsAsync<RuntimeException>(() => node.PullAsync(second, null, shares, "many"));
        await node.PullAsync(first, null, shares, "many");
        time.Advance(TimeSpan.FromHours(1));
        await node.PullAsync(second, null, shares, "many");

        Assert.Null(await node.Runtime.ImageStatusAsync(first, default));
        Assert.NotNull(await node.Runtime.ImageStatusAsync(other.Id, default));
    }

    [Fact]
    public async Task Room_is_made_by_removing_pulled_images_but_not_imported_ones()
    {
        var pulled = await node.PullAsync(_registry.Publish("app", [_base]));
        await node.Names.NameImageAsync("docker.io/library/busybox:1.35", ["a.example/copy@" + Digests.Of("copy")], [], default);
        var time = new FakeTimeProvider();
        var unused = new ImageCollector(node.Runtime, node.Runtime, CriRuntime.PauseImage, time, NullLogger.Instance);
        await unused.RunOnceAsync(() => false, default);
        time.Advance(TimeSpan.FromHours(1));

        Assert.False(await unused.MakeRoomAsync(() => false, default));

        Assert.Null(await node.Runtime.ImageStatusAsync(pulled.Id, default));
        Assert.NotNull(await node.Runtime.ImageStatusAsync("busybox:1.35", default));
    }

    [Fact]
    public async Task A_redirect_to_another_server_drops_the_authorization()
    {
        await using var storage = await StartAsync();
        node.Configure(_registry.Address, "");
        var name = _registry.Publish("private", [_base]);
        storage.Routes["/blob"] = http => Sending(http.Request.Headers.Authorization.Count == 0 ? Gzip(_base) : [])(http);
        _registry.Routes[PathOf("private", _base)] = http =>
        {
            http.Response.Redirect($"http://{storage.Address}/blob");
            return Task.CompletedTask;
        };
        await node.PullAsync(name, Login);
    }

    [Fact]
    public async Task An_index_with_zstd_layers_is_pulled_from_the_mirror_that_has_it()
    {
        _registry.Publish("app", [_base], compress: Zstd.Compress);
        var manifest = _registry.Routes.Keys.Single(path => path.Contains("manifests/sha256", StringComparison.Ordinal)).Split('/')[^1];
        var index = Encoding.UTF8.GetBytes($$$"""
            {"manifests": [
              {"digest": "{{{Digests.Of("other")}}}", "platform": {"os": "linux", "architecture": "s390x"}},
              {"digest": "{{{manifest}}}", "platform": {"os": "linux", "architecture": "{{{MachineFacts.ThisArchitecture}}}"}}]}
            """);
        _registry.Routes["/v2/app/manifests/2"] = _registry.Routes["/v2/app/manifests/" + Digests.Of(index)] =
            http => Sending(http.Request.Headers["x-key"] == "k" && http.Request.Query["ns"] == "a.example" ? index : [])(http);
        node.Configure("a.example", $"""
            [host."http://{_registry.Address}/empty"]
            [host."http://{_registry.Address}"]
              capabilities = ["pull", "resolve"]
              header.x-key = "k"
            """);

        Assert.Equal(["a.example/app@" + Digests.Of(index)], (await node.PullAsync("a.example/app:2")).RepoDigests);
    }

    [Theory]
    [InlineData("color = 1", "the setting \"color\" is not supported")]
    [InlineData("\nserver = secret", "hosts.toml is not valid at line 2")]
    public Task A_mistake_in_the_configuration_is_named(string hostsToml, string reason)
    {
        node.Configure("mistaken.example", hostsToml);
        return RefusesAsync("mistaken.example/app:1", reason);
    }

    private async Task RefusesAsync(string name, string reason)
    {
        Assert.Contains(reason, (await Assert.ThrowsAsync<RuntimeException>(() => node.PullAsync(name))).Message, StringComparison.Ordinal);
        Assert.Null(await node.Runtime.ImageStatusAsync(name, default));
    }

    /// <summary>Makes the registry send only a part of a layer. The task ends when it has.</summary>
    private Task Stall(string path, byte[] layer)
    {
        var stalled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _registry.Routes[path] = async http =>
        {
            await http.Response.Body.WriteAsync(Gzip(layer).AsMemory(..^100));
            stalled.TrySetResult();
            await Task.Delay(Timeout.Infinite, http.RequestAborted);
        };
        return stalled.Task;
    }
}
