using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Protections.NamespaceBudgets;

public sealed class ProjectedLimitTests
{
    private static readonly PodFacts Facts = new([], [], new Dictionary<string, Quantity>());

    [Fact]
    public async Task No_further_volumes_are_written_for_a_pod_that_has_to_end()
    {
        var paths = new KubeletPaths(Directory.CreateTempSubdirectory().FullName, "");
        var volumes = TestVolumes.Manager(paths, TestVolumes.Projected(paths, new(null!, null!), TimeProvider.System));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => volumes.SetUpAsync(Showing("p", 0, 0), Facts, new(canceled: true)));
        FolderRemoval.Remove(paths.Root);
    }

    [Fact]
    public void Files_with_the_same_source_share_their_content()
    {
        var pod = Showing("p", a: 10_000, b: 0);
        var map = new ConfigMap { Data = pod.Annotations };
        byte[] Downward() => ProjectedSources.Downward(pod, [Item("metadata.annotations")], null, Facts).Single().Value.Content;
        Assert.Same(Downward(), Downward());
        Assert.Same(VolumeFiles.From(map, null, null, false)["a"].Content, VolumeFiles.From(map, null, null, false)["a"].Content);
    }

    [Fact]
    public async Task What_is_written_counts_for_the_pod_and_its_namespace_until_it_is_removed()
    {
        var paths = new KubeletPaths(Directory.CreateTempSubdirectory().FullName, "");
        var volumes = TestVolumes.Manager(paths, TestVolumes.Projected(paths, new(null!, null!), TimeProvider.System,
            new PodBudget(ProjectedMemory.Limits, guaranteed: 0, perPod: 100_000, perNamespace: 130_000)));
        await volumes.SetUpAsync(Showing("p", a: 0, b: 60_000), Facts, default);

        var refreshed = await volumes.SetUpAsync(Showing("p", a: 60_000, b: 1), Facts, default);
        Assert.NotNull(refreshed.ByName["a"].Warning);
        Assert.Equal("x", await File.ReadAllTextAsync(Path.Combine(refreshed.ByName["b"].HostPath, "file")));
        Assert.Empty(await File.ReadAllTextAsync(Path.Combine(paths.Volume("p", "kubernetes.io/downward-api", "a"), "file")));
        await Assert.ThrowsAsync<VolumeException>(() => volumes.SetUpAsync(Showing("q", a: 60_000, b: 0), Facts, default));

        await volumes.TearDownAsync("p", default);
        await volumes.SetUpAsync(Showing("q", a: 60_000, b: 0), Facts, default);
        FolderRemoval.Remove(paths.Root);
    }

    [Theory]
    [InlineData(false, "too large")]
    [InlineData(true, "configmap \"m\" not found")]
    public async Task A_volume_with_a_refused_or_deleted_object_keeps_its_files_and_renews_its_token(bool isDeleted, string warning)
    {
        var (paths, api) = (new KubeletPaths(Directory.CreateTempSubdirectory().FullName, ""), new RefusingSources(isDeleted));
        var volumes = TestVolumes.Manager(paths, TestVolumes.Projected(paths, new(api, api), TimeProvider.System));
        VolumeProjection[] sources = [new() { ConfigMap = new() { Name = "m" } }, new() { ServiceAccountToken = new() { Path = "t" } }];
        var pod = Pod().Mounting(new Volume { Name = "v", Projected = new() { Sources = sources } });
        await volumes.SetUpAsync(pod, Facts, default);

        var volume = (await volumes.SetUpAsync(pod, Facts, default)).ByName["v"];

        Assert.Equal(warning, volume.Warning);
        Assert.NotNull(volume.RefreshAt);
        Assert.Equal("v", await File.ReadAllTextAsync(Path.Combine(volume.HostPath, "k")));
        Assert.Equal("token 2", await File.ReadAllTextAsync(Path.Combine(volume.HostPath, "t")));
        FolderRemoval.Remove(paths.Root);
    }

    [Fact]
    public async Task A_file_that_is_deleted_on_the_node_is_written_again()
    {
        await using var world = new WorkerWorld();
        world.Start(Pod(Container("main") with { VolumeMounts = [new VolumeMount { Name = "v", MountPath = "/v" }] })
            .With(s => s with { Volumes = [new Volume { Name = "v", ConfigMap = new() { Name = "cfg" } }] }));
        await world.SeeAsync(s => s.Phase == "Running");
        var file = Path.Combine(world.Runtime.LastContainer!.Mounts.Single(m => m.ContainerPath == "/v").HostPath, "..data", "k");
        File.Delete(file);

        world.Time.Advance(300);
        // The first look may belong to an earlier round, and the third shows that the second round has ended.
        for (var round = 0; round < 3; round++)
        {
            var look = world.Runtime.Listed;
            world.Worker.Wake();
            await look.WaitAsync(TimeSpan.FromMinutes(2));
        }

        Assert.Equal("v", await File.ReadAllTextAsync(file));
    }

    [Fact]
    public async Task A_volume_keeps_its_token_after_the_service_account_is_deleted()
    {
        var (paths, tokens) = (new KubeletPaths(Directory.CreateTempSubdirectory().FullName, ""), new SingleToken());
        var volumes = TestVolumes.Manager(paths, TestVolumes.Projected(paths, new(null!, tokens), TimeProvider.System));
        var token = new VolumeProjection { ServiceAccountToken = new() { Path = "t" } };
        var pod = Pod().Mounting(new Volume { Name = "v", Projected = new() { Sources = [token] } });
        await volumes.SetUpAsync(pod, Facts, default);

        var volume = (await volumes.SetUpAsync(pod, Facts, default)).ByName["v"];

        Assert.Equal("failed to fetch token", volume.Warning);
        Assert.Equal("token", await File.ReadAllTextAsync(Path.Combine(volume.HostPath, "t")));
        FolderRemoval.Remove(paths.Root);
    }

    /// <summary>Issues one token, and refuses all further requests.</summary>
    private sealed class SingleToken : ITokenSource
    {
        private int _requests;

        public Task<BoundToken> GetAsync(Pod pod, string? audience, long expirationSeconds, CancellationToken cancellationToken) =>
            ++_requests == 1
                ? Task.FromResult(new BoundToken("token", default, default))
                : throw new VolumeException("failed to fetch token");
    }

    /// <summary>Returns a ConfigMap once, and then refuses it or reports it as deleted.</summary>
    private sealed class RefusingSources(bool isDeleted) : IReferencedObjects, ITokenSource
    {
        private int _reads;

        public Task<ConfigMap?> ConfigMapAsync(Pod pod, string name, CancellationToken cancellationToken) => ++_reads == 1
            ? Task.FromResult<ConfigMap?>(new() { Data = new Dictionary<string, string> { ["k"] = "v" } })
            : isDeleted ? Task.FromResult<ConfigMap?>(null) : throw new ObjectUnavailableException("too large") { IsOverLimit = true };

        public Task<Secret?> SecretAsync(Pod pod, string name, CancellationToken cancellationToken) => Task.FromResult<Secret?>(null);

        public Task<BoundToken> GetAsync(Pod pod, string? audience, long expirationSeconds, CancellationToken cancellationToken) =>
            Task.FromResult(new BoundToken($"token {_reads}", default, default));
    }

    private static DownwardAPIVolumeFile Item(string field) => new() { Path = "file", FieldRef = new() { FieldPath = field } };

    /// <summary>A pod with two volumes, which show annotations of these lengths.</summary>
    private static Pod Showing(string uid, int a, int b)
    {
        static Volume Of(string name) => new() { Name = name, DownwardAPI = new() { Items = [Item($"metadata.annotations['{name}']")] } };
        var annotations = new Dictionary<string, string> { ["a"] = new('x', a), ["b"] = new('x', b) };
        var pod = Pod().Mounting(Of("a"), Of("b"));
        return pod with { Metadata = pod.Metadata! with { Uid = uid, Annotations = annotations } };
    }
}
