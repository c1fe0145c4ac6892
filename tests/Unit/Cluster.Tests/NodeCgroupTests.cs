using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cluster.Tests;

public sealed class NodeCgroupTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory().FullName;

    [Theory]
    [InlineData(ProcessKind.Kubelet, null, 1, "/cpu/mk/node-2/system/cgroup.procs")]
    [InlineData(ProcessKind.Containerd, null, 2, "/mk/node-2/system/cgroup.procs")]
    [InlineData(ProcessKind.Kubelet, "node-2", 2, null)]
    [InlineData(ProcessKind.Proxy, null, 1, null)]
    public void The_kubelet_and_containerd_run_beside_their_pods(ProcessKind kind, string? container, int version, string? expected)
    {
        if (version == 2) File.WriteAllText($"{_root}/cgroup.controllers", "cpu");
        var process = new ProcessSpec { Name = "p", Kind = kind, FileName = "", Arguments = [], Address = "", LogFile = "", Node = 2 };

        NodeCgroup.Join(process with { Container = container }, 7, _root);

        Assert.Equal(expected, Directory.GetFiles(_root, "cgroup.procs", SearchOption.AllDirectories).SingleOrDefault()?[_root.Length..]);
    }

    [Fact]
    public void A_process_of_systemd_stays_in_its_unit()
    {
        var process = new ProcessSpec { Name = "p", Kind = ProcessKind.Kubelet, FileName = "", Arguments = [], Address = "", LogFile = "" };

        NodeCgroup.Join(process with { Node = 1, Unit = "mk-kubelet.service" }, 7, _root);

        Assert.Empty(Directory.GetFileSystemEntries(_root));
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);
}
