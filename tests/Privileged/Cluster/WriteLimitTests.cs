using System.Diagnostics;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Processes.Disks;

namespace MiniKube.Cluster.Tests;

/// <summary>Uses the cgroups of the machine and a loop device, so it runs as root.</summary>
public sealed class WriteLimitTests : IAsyncLifetime
{
    private readonly string _root = $"/limit-test-{Guid.NewGuid():N}";
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-limits-").FullName;
    private readonly Process _store = Process.Start("sleep", "3600");
    private string _loop = "";

    private WriteLimits Limits => new(_root, $"{_folder}/records");

    private string Disk => File.ReadAllText($"/sys/block/{Path.GetFileName(_loop)}/dev").Trim();

    private string Limit => File.ReadAllText($"{WriteLimits.Hierarchy}{WriteLimits.CgroupOf(_store.Id)}/{WriteLimits.LimitFile}");

    public async ValueTask InitializeAsync()
    {
        await File.WriteAllBytesAsync($"{_folder}/disk", new byte[4096]);
        _loop = (await Tool.RunAsync("losetup", ["--find", "--show", $"{_folder}/disk"])).Require().Trim();
        Assert.True(Limits.IsSupported(isContainer: false));
    }

    public async ValueTask DisposeAsync()
    {
        _store.Kill();
        await _store.WaitForExitAsync();
        _store.Dispose();
        await Tool.RunAsync("find", [WriteLimits.Hierarchy + _root, "-depth", "-type", "d", "-delete"]);
        await Tool.RunAsync("losetup", ["--detach", _loop]);
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public void A_process_returns_to_its_cgroup()
    {
        var session = StartIn("/session");

        Slow();
        Slow();
        Assert.Matches($@"^{Disk} .*\b15\b", Limit);
        Limits.Remove("store-1");

        Assert.Equal(session, WriteLimits.CgroupOf(_store.Id));
        Limits.Join("store-1", _store.Id);
        Assert.Equal(session, WriteLimits.CgroupOf(_store.Id));
    }

    [Fact]
    public void A_process_whose_cgroup_is_gone_joins_its_parent()
    {
        var session = StartIn("/session");
        Slow();
        Directory.Delete(WriteLimits.Hierarchy + session);

        Limits.Remove("store-1");

        Assert.Equal(WriteLimits.CgroupOf(Environment.ProcessId), WriteLimits.CgroupOf(_store.Id));
    }

    [Fact]
    public void A_static_pod_is_limited_in_its_container()
    {
        var container = StartIn("/control-plane-1/kubepods/pod/container");

        Slow();
        Assert.Equal(container, WriteLimits.CgroupOf(_store.Id));
        Assert.Matches($@"^{Disk} .*\b15\b", Limit);
        Limits.Remove("store-1");

        Assert.Equal((container, ""), (WriteLimits.CgroupOf(_store.Id), Limit));
    }

    private void Slow()
    {
        Limits.Set("store-1", [Disk], 15);
        Limits.Join("store-1", _store.Id);
    }

    private string StartIn(string cgroup)
    {
        File.WriteAllText(Directory.CreateDirectory(WriteLimits.Hierarchy + _root + cgroup).FullName + "/cgroup.procs", $"{_store.Id}");
        return _root + cgroup;
    }
}
