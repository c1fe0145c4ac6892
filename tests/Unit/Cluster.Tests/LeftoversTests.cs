using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Cluster.Tests;

public sealed class LeftoversTests : IDisposable
{
    private readonly string _mount = Directory.CreateTempSubdirectory("mk-cgroups-").FullName;

    public void Dispose() => FolderRemoval.Remove(_mount);

    [Fact]
    public async Task Cgroups_are_removed_whatever_their_depth_and_names()
    {
        const string Script = """
            cd "$1" && mkdir -p cpu/other "cpu/mk/$(printf '\377')" "mk/$(printf '%0200d/' $(seq 30))"
            """;
        (await Tool.RunAsync("sh", ["-c", Script, "sh", _mount])).Require();

        await Leftovers.RemoveCgroupsAsync(_mount, CancellationToken.None);

        Assert.Equal([$"{_mount}/cpu", $"{_mount}/cpu/other"], Directory.GetDirectories(_mount, "*", SearchOption.AllDirectories));
    }
}
