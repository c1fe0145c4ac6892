using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cluster.Tests;

/// <summary>With <c>docker compose</c>, a stolen node can put anything into its volume.</summary>
public sealed class NodeVolumeTests : IDisposable
{
    private static readonly TimeSpan Guard = TimeSpan.FromSeconds(60);
    private static readonly ClusterSpec Spec = new() { ContainerNetwork = "172.30.0", Nodes = 2 };
    private readonly ClusterPaths _paths = new(Directory.CreateTempSubdirectory("mk-volumes").FullName);
    private readonly StringWriter _output = new();
    private readonly LocalCluster _cluster;

    public NodeVolumeTests()
    {
        _paths.CreateFolders();
        foreach (var node in new[] { "node-1", "node-2" }) new ClusterPaths(Path.Combine(_paths.Root, "containers", node)).CreateFolders();
        _cluster = TestKinds.Cluster(Spec, _paths, TimeProvider.System);
    }

    public void Dispose()
    {
        _output.Dispose();
        Directory.Delete(_paths.Root, recursive: true);
    }

    [Theory]
    [InlineData("mkfifo")]
    [InlineData("ln -s $PWD/../../outside")]
    [InlineData("truncate -s 1T")]
    public async Task Pipes_links_and_huge_files_are_replaced_or_ignored(string create)
    {
        await PlantAsync($"""
            echo secret >../../outside
            mkdir -p nodes/node-1/bin
            for file in pki/ca.crt run/node-1.container run/kubelet-node-1.json logs/kubelet-node-1.log \
              nodes/node-1/cni.template nodes/node-1/containerd.toml nodes/node-1/bin/crun; do {create} $file; done
            """);

        await Task.Run(async () =>
        {
            await WriteFilesAsync();
            var kubelet = _cluster.Process("kubelet-node-1");
            Assert.Null(kubelet.Container!.Pid);
            Assert.Null(kubelet.ReadRecord());
            Assert.DoesNotContain("secret", LogTail.Of(kubelet.Spec.LogFile, 8), StringComparison.Ordinal);
        }).WaitAsync(Guard);

        Assert.Equal("", _output.ToString());
        Assert.Equal("secret\n", await File.ReadAllTextAsync(Path.Combine(_paths.Root, "outside")));
        Assert.Equal(await File.ReadAllTextAsync(_paths.PkiFile("ca.crt")),
            await File.ReadAllTextAsync(_paths.Of("node-1").PkiFile("ca.crt")));
    }

    [Fact]
    public async Task A_volume_that_cannot_be_written_does_not_affect_other_nodes()
    {
        await PlantAsync("mkdir cluster.json pki/ca.crt; mkfifo nodes");

        await WriteFilesAsync();

        Assert.Contains("node-1 was not updated", _output.ToString(), StringComparison.Ordinal);
        var other = _paths.Of("node-2");
        Assert.All([other.SpecFile, other.PkiFile("ca.crt"), other.Node(2) + "/containerd.toml"], f => Assert.True(File.Exists(f), f));
    }

    private async Task PlantAsync(string script) =>
        (await Tool.RunAsync("sh", ["-e"], $"cd {_paths.Of("node-1").Root}\n{script}")).Require();

    private Task WriteFilesAsync()
    {
        var progress = new Progress(_output, TimeProvider.System);
        new ContainerSetup(_cluster, progress, TimeProvider.System).LinkNodes();
        new ClusterPki(_paths, TimeProvider.System, progress).Ensure(Spec.Plan.Certificates);
        return new ConfigurationFiles(_cluster, progress, TimeSpan.Zero).WriteAsync(default);
    }
}
