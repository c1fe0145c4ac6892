using MiniKube.Machinery.Hosting.Options;
using MiniKube.Node.Kubelet.Configuration;
using MiniKube.Node.Kubelet.Registration;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Containers;

public sealed class UserNamespaceTests : IAsyncLifetime
{
    private const string Unsupported = "can't set `spec.hostUsers: false`, runtime does not support user namespaces";
    private const string Refused = "Warning FailedCreatePodSandBox: Failed to create pod sandbox: " + Unsupported;
    private readonly WorkerWorld _world = new();
    private readonly KubeletPaths _paths;

    public UserNamespaceTests()
    {
        _paths = _world.Services().Paths;
        _world.Runtime.Handlers = [Handler("", true), Handler("kata", false)];
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _world.DisposeAsync();

    [Fact]
    public async Task The_sandbox_the_containers_and_all_mounts_have_the_same_mapping()
    {
        var main = Container("main") with { VolumeMounts = [new VolumeMount { Name = "v", MountPath = "/v" }] };
        _world.Start(Isolated("a").With(s => s with { Containers = [main], Volumes = [new Volume { Name = "v", EmptyDir = new() }] }));
        await _world.SeeAsync(s => s.Phase == "Running");
        var users = _world.Runtime.LastSandbox!.Linux.SecurityContext.NamespaceOptions.UsernsOptions;
        var mapping = Assert.Single(users.Uids);
        Assert.Equal((Cri.NamespaceMode.Pod, 0u, 65536u, mapping), (users.Mode, mapping.ContainerId, mapping.Length, users.Gids.Single()));
        Assert.InRange(mapping.HostId, 65536u, uint.MaxValue);
        var container = _world.Runtime.LastContainer!;
        Assert.Equal(users, container.Linux.SecurityContext.NamespaceOptions.UsernsOptions);
        Assert.Equal(["/v", "/etc/hosts", "/etc/hostname", "/dev/termination-log"], container.Mounts.Select(m => m.ContainerPath));
        Assert.All(container.Mounts, m => Assert.Equal((mapping, mapping), (m.UidMappings.Single(), m.GidMappings.Single())));
    }

    [Fact]
    public async Task Other_pods_have_the_users_of_the_node()
    {
        _world.Start(Pod().With(s => s with { HostUsers = true }));
        await _world.SeeAsync(s => s.Phase == "Running");
        Assert.Null(_world.Runtime.LastSandbox!.Linux.SecurityContext.NamespaceOptions.UsernsOptions);
        Assert.All(_world.Runtime.LastContainer!.Mounts, m => Assert.Empty(m.UidMappings));
    }

    [Fact]
    public async Task Nothing_starts_on_a_runtime_without_user_namespaces()
    {
        _world.Runtime.Handlers = [];
        _world.Start(Isolated("a"));
        await _world.HearAsync(Refused);
        Assert.True(_world.Runtime.IsEmpty);
    }

    [Fact]
    public async Task A_container_is_not_restarted_after_a_downgrade_of_the_runtime()
    {
        _world.Start(Isolated("a"));
        await _world.SeeAsync(s => s.Phase == "Running");
        _world.Runtime.Handlers = [];
        _world.HearExit(_world.Runtime.Exit("main", 1));
        await _world.HearAsync(Refused);
        Assert.Equal(1, _world.Runtime.Created("main"));
    }

    [Theory]
    [InlineData("kata")]
    [InlineData("unknown")]
    public async Task A_handler_without_user_namespaces_is_refused_by_name(string handler)
    {
        var refusal = await Assert.ThrowsAsync<ContainerConfigException>(() => FirstIdAsync(Kubelet(1), "a", handler));
        Assert.Equal($"can't set `spec.hostUsers: false`, RuntimeClass handler \"{handler}\" does not support user namespaces",
            refusal.Message);
    }

    [Fact]
    public async Task Pods_that_start_together_get_different_blocks_until_none_is_left()
    {
        var kubelet = Kubelet(8);
        var ids = await Task.WhenAll(Enumerable.Range(0, 8).Select(i => Task.Run(() => FirstIdAsync(kubelet, $"pod-{i}"))));
        Assert.Equal(Enumerable.Range(2, 8).Select(block => (uint)block * 65536), ids.Order());
        var refusal = await Assert.ThrowsAsync<ContainerConfigException>(() => FirstIdAsync(kubelet, "late"));
        Assert.Equal("could not find an empty slot to allocate a user namespace", refusal.Message);
    }

    [Fact]
    public async Task A_block_survives_a_restart_of_the_kubelet()
    {
        var first = await FirstIdAsync(Kubelet(1), "a");
        await Assert.ThrowsAsync<ContainerConfigException>(() => FirstIdAsync(Kubelet(1), "b"));
        Assert.Equal(first, await FirstIdAsync(Kubelet(1000), "a"));
    }

    [Fact]
    public async Task A_block_is_released_when_its_pod_has_ended()
    {
        var first = await FirstIdAsync(Kubelet(1), "a");
        _world.Start(Isolated("a"));
        await _world.SeeAsync(s => s.Phase == "Running");
        _world.Worker.Update(new PodTarget(Isolated("a"), Removed: true));
        await _world.Ended;
        Assert.Equal(first, await FirstIdAsync(Kubelet(1), "b"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("0")]
    [InlineData("1000")]
    public async Task A_damaged_record_never_leads_to_shared_IDs(string text)
    {
        await FirstIdAsync(Kubelet(2), "a");
        await File.WriteAllTextAsync(_paths.UserNamespace("a"), text);
        await Assert.ThrowsAsync<IOException>(() => FirstIdAsync(Kubelet(2), "a"));
        await Assert.ThrowsAsync<IOException>(() => FirstIdAsync(Kubelet(2), "b"));
    }

    [Theory]
    [InlineData("65536", "must be first:count")]
    [InlineData("100000:65536", "both numbers must be multiples of 65536")]
    [InlineData("65536:0", "both numbers must be multiples of 65536")]
    [InlineData("0:131072", "the IDs must be between 65536 and 4294901759")]
    [InlineData("4294901760:65536", "the IDs must be between 65536 and 4294901759")]
    public void An_invalid_range_is_refused(string text, string problem) =>
        Assert.Equal($"invalid ID range \"{text}\" in --userns-id-range: {problem}", Assert.Throws<FlagException>(
            () => KubeletSettings.From(new KubeletOptions { Kubeconfig = "k", UserNamespaceIds = text }, "m")).Message);

    [Fact]
    public void The_subordinate_IDs_of_the_user_kubelet_are_the_default()
    {
        string[] others = ["ann:100000:65536"];
        string[] own = [.. others, "kubelet:262144:131072"];
        Assert.Equal(HostIdRange.Default, HostIdRange.FromSubordinateIds(others, others));
        Assert.Equal(new HostIdRange(262144, 131072), HostIdRange.FromSubordinateIds(own, own));
        Assert.Throws<FlagException>(() => HostIdRange.FromSubordinateIds(own, others));
    }

    [Fact]
    public void The_node_reports_its_handlers_in_a_stable_order()
    {
        var status = new Cri.StatusResponse { RuntimeHandlers = { Handler("kata", false), Handler("", true) } };
        var handlers = RuntimeReadiness.From(status, new Cri.VersionResponse()).Handlers;
        Assert.Equal([("", true), ("kata", false)], handlers.Select(h => (h.Name!, h.Features!.UserNamespaces!.Value)));
    }

    private static Cri.RuntimeHandler Handler(string name, bool userNamespaces) =>
        new() { Name = name, Features = new Cri.RuntimeHandlerFeatures { UserNamespaces = userNamespaces } };

    private static Pod Isolated(string uid) =>
        Pod().With(s => s with { HostUsers = false }) with { Metadata = Pod().Metadata! with { Uid = uid } };

    private static async Task<uint> FirstIdAsync(UserNamespaces kubelet, string uid, string handler = "") =>
        (await kubelet.GetOrCreateAsync(Isolated(uid), handler, CancellationToken.None))!.Uids.Single().HostId;

    private UserNamespaces Kubelet(uint blocks) => new(_world.Runtime, _paths, new HostIdRange(2 * 65536, blocks * 65536), new Random(1));
}
