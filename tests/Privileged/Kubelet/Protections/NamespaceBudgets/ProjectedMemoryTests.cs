using System.Diagnostics;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules.ContainerInputs;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Protections.NamespaceBudgets;
using MiniKube.Node.Kubelet.Volumes;
using MiniKube.Node.Kubelet.Volumes.Types.Projected;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Protections.NamespaceBudgets;

/// <summary>Pods keep files of their volumes open, on a real tmpfs. The tests run alone, because a process that another test
/// starts briefly inherits the open files.</summary>
[CollectionDefinition(nameof(ProjectedMemoryTests), DisableParallelization = true), Collection(nameof(ProjectedMemoryTests))]
public sealed class ProjectedMemoryTests : IDisposable, IReferencedObjects, ITokenSource
{
    private const int MiB = 1 << 20;
    private static readonly PodFacts Facts = new([], [], new Dictionary<string, Quantity>());
    private readonly KubeletPaths _paths = new(Directory.CreateTempSubdirectory().FullName, "");
    private readonly List<FileStream> _open = [];
    private VolumeManager _volumes;
    private int _size = MiB;
    private int _version;

    public ProjectedMemoryTests() => _volumes = Restart();

    public void Dispose()
    {
        CloseAll();
        VolumeFolders.Remove(_paths.Root);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Replaced_files_count_while_they_are_open(bool restarts)
    {
        for (var update = 0; update < 5; update++) Assert.Null(Hold(await UpdateAsync("p")).Warning);
        if (restarts) _volumes = Restart();

        Assert.Contains("is larger than", (await UpdateAsync("p")).Warning, StringComparison.Ordinal);
        Assert.Null((await UpdateAsync("other")).Warning);
        CloseAll();
        for (var update = 0; update < 10; update++) Assert.Null((await UpdateAsync("p")).Warning);
    }

    [Fact]
    public async Task A_pod_above_its_limit_counts_for_its_namespace_after_a_restart()
    {
        _size = 4 * MiB;
        Hold(await UpdateAsync("p"));
        Hold(await UpdateAsync("p"));
        _volumes = Restart();

        Assert.NotNull((await UpdateAsync("p")).Warning);
        await Assert.ThrowsAsync<VolumeException>(() => UpdateAsync("q"));
    }

    [Fact]
    public async Task Tokens_are_renewed_after_updates_are_refused_but_not_without_limit()
    {
        for (var update = 0; update < 5; update++) Hold(await UpdateAsync("p"));
        var volume = await UpdateAsync("p");
        Assert.NotNull(volume.Warning);
        Assert.Equal($"token {_version}", await File.ReadAllTextAsync(Path.Combine(volume.HostPath, "token")));

        await Assert.ThrowsAsync<VolumeException>(async () =>
        {
            for (var renewal = 0; renewal < 2000; renewal++) Hold(await UpdateAsync("p"), "token");
        });
    }

    [Fact]
    public async Task The_budget_of_a_deleted_pod_is_reserved_until_its_files_are_closed()
    {
        _size = 4 * MiB;
        await LeaveOpenAsync("p");
        await LeaveOpenAsync("q");
        await Assert.ThrowsAsync<VolumeException>(() => UpdateAsync("r"));

        CloseAll();
        await UpdateAsync("r");
        await _volumes.TearDownAsync("r", default);
        Assert.Empty(Directory.GetDirectories(_paths.Projected));
    }

    [Fact]
    public async Task Small_pods_cannot_leave_open_files_without_limit_even_if_the_kubelet_restarts()
    {
        _size = 1;
        for (var pod = 0; pod < 33; pod++) await LeaveOpenAsync($"p{pod}");
        _volumes = Restart();

        await Assert.ThrowsAsync<VolumeException>(() => UpdateAsync("q"));
        await UpdateAsync("r", ns: "other");
        CloseAll();
        await UpdateAsync("q");
    }

    [Fact]
    public async Task A_volume_that_an_older_kubelet_has_written_is_updated_in_place()
    {
        var old = Directory.CreateDirectory(_paths.MemoryVolume("p", "kubernetes.io/projected", "v")).FullName;
        Assert.Equal(old, (await UpdateAsync("p")).HostPath);
        Assert.True(File.Exists(Path.Combine(old, "key")));
        await _volumes.TearDownAsync("p", default);
        Assert.False(Directory.Exists(old));
    }

    [Fact]
    public async Task Data_that_is_mounted_inside_a_volume_is_not_deleted()
    {
        var data = Directory.CreateDirectory(Path.Combine(_paths.Root, "data")).FullName;
        await File.WriteAllTextAsync(Path.Combine(data, "file"), "");
        var nested = Directory.CreateDirectory(Path.Combine((await UpdateAsync("p")).HostPath, "nested")).FullName;
        using (var mount = Process.Start("mount", ["--bind", data, nested])) await mount.WaitForExitAsync();
        Assert.True(File.Exists(Path.Combine(nested, "file")));

        await _volumes.TearDownAsync("p", default);

        Assert.True(File.Exists(Path.Combine(data, "file")));
    }

    [Fact]
    public async Task Volumes_are_in_memory_again_after_a_reboot()
    {
        await UpdateAsync("p");
        await UpdateAsync("gone");
        VolumeFolders.Unmount(_paths.Root);
        _volumes = Restart();

        await _volumes.TearDownAsync("gone", default);
        var tmpfs = Path.GetDirectoryName((await UpdateAsync("p")).HostPath)!;
        Assert.Contains($" {tmpfs} ", await File.ReadAllTextAsync("/proc/self/mountinfo"), StringComparison.Ordinal);
        Assert.Equal([tmpfs], Directory.GetDirectories(_paths.Projected));
    }

    Task<ConfigMap?> IReferencedObjects.ConfigMapAsync(Pod pod, string name, CancellationToken cancellationToken) =>
        Task.FromResult<ConfigMap?>(new() { Data = new Dictionary<string, string> { ["key"] = $"{_version}".PadRight(_size) } });

    Task<Secret?> IReferencedObjects.SecretAsync(Pod pod, string name, CancellationToken cancellationToken) =>
        Task.FromResult<Secret?>(null);

    Task<BoundToken> ITokenSource.GetAsync(Pod pod, string? audience, long expirationSeconds, CancellationToken cancellationToken) =>
        Task.FromResult(new BoundToken($"token {_version}", default, default));

    private VolumeManager Restart()
    {
        var volumes = TestVolumes.Manager(_paths, TestVolumes.Projected(_paths, new(this, this), TimeProvider.System,
            new PodBudget(ProjectedMemory.Limits, guaranteed: MiB / 2, perPod: 5 * MiB, perNamespace: 8 * MiB)));
        volumes.Prepare();
        return volumes;
    }

    private async Task<MountedVolume> UpdateAsync(string uid, string ns = "shop")
    {
        _version++;
        VolumeProjection[] sources = [new() { ConfigMap = new() { Name = "m" } }, new() { ServiceAccountToken = new() { Path = "token" } }];
        var pod = Pod().Mounting(new Volume { Name = "v", Projected = new() { Sources = sources } });
        pod = pod with { Metadata = pod.Metadata! with { Uid = uid, Namespace = ns } };
        return (await _volumes.SetUpAsync(pod, Facts, default)).ByName["v"];
    }

    private async Task LeaveOpenAsync(string uid)
    {
        Hold(await UpdateAsync(uid));
        await _volumes.TearDownAsync(uid, default);
    }

    private MountedVolume Hold(MountedVolume volume, string file = "key")
    {
        _open.Add(File.OpenRead(Path.Combine(volume.HostPath, file)));
        return volume;
    }

    private void CloseAll()
    {
        foreach (var file in _open) file.Dispose();
        _open.Clear();
    }
}
