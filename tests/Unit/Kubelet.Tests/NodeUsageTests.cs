using MiniKube.Node.Kubelet.Resources;
using MiniKube.Node.Kubelet.Server;

namespace MiniKube.Kubelet.Tests;

public sealed class NodeUsageTests : IDisposable
{
    private readonly string _cgroups = Directory.CreateTempSubdirectory().FullName;

    public void Dispose() => Directory.Delete(_cgroups, recursive: true);

    [Theory]
    [InlineData("cpu,cpuacct/node/cpuacct.usage=1500000000", "memory/node/memory.usage_in_bytes=300")]
    [InlineData("cgroup.controllers=", "node/cpu.stat=usage_usec 1500000\nuser_usec 7", "node/memory.current=300")]
    public void A_node_that_shares_its_machine_reports_only_its_cgroup(params string[] files)
    {
        foreach (var file in files.Select(f => f.Split('=')))
        {
            var path = Path.Combine(_cgroups, file[0]);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, file[1]);
        }

        Assert.Equal(new NodeUsage(1.5, 300, 700), NodeUsage.Read(new PodCgroups(_cgroups), "/node", capacity: 1000));
    }
}
