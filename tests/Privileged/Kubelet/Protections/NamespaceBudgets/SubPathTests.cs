using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Api.Rules.ContainerInputs;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes;
using MiniKube.Node.Kubelet.Volumes.Protections;
using Cri = Runtime.V1;

namespace MiniKube.Kubelet.Tests.Protections.NamespaceBudgets;

/// <summary>Pods choose the paths that the node's mount table lists for their subPaths.</summary>
public sealed class SubPathTests : IDisposable
{
    private static readonly string Deep = string.Join('/', Enumerable.Repeat(new string('a', 250), 10));
    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;
    private readonly TestTime _time = new();

    private SubPathMonitor Monitor => field ??= new(new KubeletPaths(_folder, _folder), _time, NullLogger.Instance);

    public void Dispose() => VolumeFolders.Remove(_folder);

    [Fact]
    public void The_root_of_a_mount_can_have_any_length_and_carriage_returns()
    {
        File.WriteAllText($"{_folder}/table", $"1 0 8:0 /a\rb /k/x\\040y rw\n2 0 8:0 {new string('a', 100_000)} /z rw\n");

        Assert.Equal([new("/k/x y", "8:0"), new MountEntry("/z", "8:0")], MountTable.Read($"{_folder}/table"));
    }

    [Fact]
    public void Links_cannot_make_a_subPath_longer_than_a_path()
    {
        File.CreateSymbolicLink($"{_folder}/link", Deep);
        using var mounts = Monitor.Begin(In("a"), "c");

        var refused = Assert.Throws<ContainerConfigException>(() => Mount(mounts, $"link/{Deep}"));

        Assert.Contains("too long", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_move_into_a_deep_folder_detaches_and_suspends_only_the_subPaths_of_that_namespace()
    {
        using (SubPathMounts moved = Monitor.Begin(In("a"), "c"), next = Monitor.Begin(In("a"), "d"), other = Monitor.Begin(In("b"), "c"))
        {
            var (target, otherTarget) = (Mount(moved, "data"), Mount(other, "other"));
            Directory.Move($"{_folder}/data", Directory.CreateDirectory($"{_folder}/{Deep}").FullName + "/data");
            Directory.Move($"{_folder}/other", $"{_folder}/other-renamed");

            Monitor.Check();
            Monitor.Check();

            // The runtime must not be able to recreate it on the disk of the node.
            Assert.Throws<IOException>(() => Directory.CreateDirectory(target));
            Assert.True(Directory.Exists(otherTarget));
            Mount(other, "more");
            Assert.Throws<ContainerConfigException>(() => Mount(next, "data"));
            _time.Advance(300);
            Mount(next, "data");
        }
        Assert.DoesNotContain(MountTable.Read(), m => m.Point.StartsWith(_folder, StringComparison.Ordinal));
    }

    [Fact]
    public void The_subPaths_of_all_namespaces_have_a_total_limit()
    {
        using SubPathMounts first = Monitor.Begin(In("a"), "c"), second = Monitor.Begin(In("b"), "c");
        int Fill(SubPathMounts mounts) =>
            Enumerable.Range(0, 1000).TakeWhile(_ => Record.Exception(() => Mount(mounts, Deep)) is null).Count();

        var half = Fill(first) / 2;

        Assert.InRange(Fill(second), half, half + 1);
    }

    [Fact]
    public void A_new_kubelet_detaches_the_subPaths_of_unfinished_starts()
    {
        using var mounts = Monitor.Begin(In("a"), "c");
        var target = Mount(mounts, "data");

        new SubPathMonitor(new KubeletPaths(_folder, _folder), _time, NullLogger.Instance).DetachLeftovers();

        Assert.Throws<IOException>(() => Directory.CreateDirectory(target));
    }

    [Theory]
    [InlineData(' ', 120)]
    [InlineData('€', 80)]
    public void The_end_of_a_start_measures_only_its_own_paths_in_escaped_bytes(char letter, int count)
    {
        var name = new string(letter, count);
        using (var moved = Monitor.Begin(In("a"), "c"))
        {
            var target = Mount(moved, "data");
            Directory.Move($"{_folder}/data", Directory.CreateDirectory($"{_folder}/{name}/{name}").FullName + "/data");
            using (var other = Monitor.Begin(In("b"), "c")) Mount(other, "other");
            Assert.True(Directory.Exists(target));
        }
        using var next = Monitor.Begin(In("a"), "c");
        Assert.Throws<ContainerConfigException>(() => Mount(next, "data"));
    }

    [Fact]
    public async Task Waiting_replicas_do_not_count_toward_the_limit()
    {
        await using var world = new WorkerWorld();
        var (starter, slow) = (world.Services().Starter, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        var container = Samples.Container("app") with
        {
            VolumeMounts = [.. Enumerable.Range(0, 25).Select(i => new VolumeMount { Name = "v", MountPath = $"/{i}", SubPath = Deep })],
        };
        var volumes = new PodVolumes(new Dictionary<string, MountedVolume> { ["v"] = new(_folder) }, null);
        Cri.PodSandboxConfig sandbox = new() { LogDirectory = _folder, Linux = new() { SecurityContext = new() } };
        sandbox.Linux.SecurityContext.NamespaceOptions = new();
        Pod Replica(int i) => Samples.Pod(container) with { Metadata = new() { Namespace = "a", Name = "p", Uid = $"{i}" } };
        Task StartAsync(int i) => starter.StartAsync(new(Replica(i), "s", sandbox, [], volumes), container, 0, default);
        await StartAsync(0); // checks the image, so that the others go straight to the queue
        world.Runtime.Starting = slow.Task;

        var starts = Task.WhenAll(Enumerable.Range(1, 16).Select(StartAsync));
        slow.SetResult();

        Assert.Null(await Record.ExceptionAsync(() => starts));
    }

    private static Pod In(string ns) => new() { Metadata = new() { Namespace = ns, Uid = ns } };

    private string Mount(SubPathMounts mounts, string path) => mounts.Mount(new() { Name = "v" }, new MountedVolume(_folder), path);
}
