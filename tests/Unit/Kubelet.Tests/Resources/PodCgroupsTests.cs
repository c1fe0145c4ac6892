using MiniKube.Node.Kubelet.Stats;

namespace MiniKube.Kubelet.Tests.Resources;

public sealed class PodCgroupsTests : IDisposable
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

    [Theory]
    [InlineData("cpu/cgroup.procs", "cpu", "cpu.shares", "pids", "1536")]
    [InlineData("cgroup.controllers", "", "cpu.weight", "", "59")]
    public void A_namespace_has_the_weight_of_its_pods_and_a_limit_for_processes(string marker, string cpu, string file, string pids,
        string weight)
    {
        const string Shop = "/kubepods/ns-shop";
        string[] files = [marker, $"{cpu}{Shop}/{file}", $"{cpu}{Shop}/poda/{file}", $"{cpu}{Shop}/podb/{file}", $"{pids}{Shop}/pids.max"];
        foreach (var path in files.Select(f => Path.Join(_cgroups, f)))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, "");
        }
        var cgroups = new PodCgroups(_cgroups);
        cgroups.LimitNamespaces("/other-node", 1820);

        cgroups.Ensure(Shop + "/poda", new CgroupLimits(1024, null, null));
        cgroups.Ensure(Shop + "/podb", new CgroupLimits(512, null, null));

        Assert.Equal((weight, "1820"), (File.ReadAllText(Path.Join(_cgroups, files[1])), File.ReadAllText(Path.Join(_cgroups, files[4]))));
        cgroups.LimitNamespaces("/", 900);
        Assert.Equal("900", File.ReadAllText(Path.Join(_cgroups, files[4])));
    }

    [Fact]
    public void The_cgroup_of_a_namespace_is_removed_with_its_last_pod()
    {
        File.WriteAllText(Path.Combine(_cgroups, "cgroup.controllers"), "");
        string[] pods = ["/kubepods/besteffort/podold", "/kubepods/ns-pods/poda", "/kubepods/ns-pods/podb"];
        foreach (var pod in pods) Directory.CreateDirectory(_cgroups + pod + "/podcast");
        var cgroups = new PodCgroups(_cgroups);
        Assert.Equal([("a", pods[1]), ("b", pods[2]), ("old", pods[0])], cgroups.List("/").Order());

        cgroups.Remove(pods[1]);
        Assert.True(Directory.Exists(_cgroups + pods[2]));
        cgroups.Remove(pods[2]);
        Assert.False(Directory.Exists(_cgroups + "/kubepods/ns-pods"));
    }

    [Fact]
    public void The_cgroup_of_a_pod_is_also_removed_from_the_tree_of_version_2_beside_those_of_version_1()
    {
        var pod = Directory.CreateDirectory(Path.Combine(_cgroups, "unified/pod"));
        File.WriteAllText(Path.Combine(_cgroups, "unified/cgroup.procs"), "");
        Assert.True(new PodCgroups(_cgroups).Remove("/pod"));
        Assert.False(Directory.Exists(pod.FullName));
    }

    [Fact]
    public async Task A_process_that_is_left_in_the_cgroup_of_a_pod_is_killed()
    {
        using var left = System.Diagnostics.Process.Start("sleep", "60");
        var container = Directory.CreateDirectory(Path.Combine(_cgroups, "pod/container"));
        await File.WriteAllTextAsync(Path.Combine(_cgroups, "cgroup.controllers"), "");
        await File.WriteAllTextAsync(Path.Combine(container.FullName, "cgroup.procs"), $"0\n{left.Id}\n");
        new PodCgroups(_cgroups).Remove("/pod");
        await left.WaitForExitAsync();
        Assert.Equal(128 + 9, left.ExitCode);
    }

    [Fact]
    public async Task Cgroups_that_a_pod_has_made_are_thawed_and_removed_at_any_depth()
    {
        await File.WriteAllTextAsync(Path.Combine(_cgroups, "cgroup.controllers"), "");
        var state = Path.Combine(_cgroups, "state");
        await File.WriteAllTextAsync(state, "FROZEN");
        await FakeImageContents.RunAsync(_cgroups, $"""
            for pod in frozen empty; do (
              mkdir $pod; cd $pod
              for i in $(seq 25); do name=$(printf '\377%0200d' $i); mkdir $name; cd -P $name; done
              [ $pod = empty ] || ln {state} freezer.state
            ) done
            """);
        try
        {
            Assert.True(new PodCgroups(_cgroups).Remove("/empty"));
            Assert.False(new PodCgroups(_cgroups).Remove("/frozen"));
            Assert.Equal("THAWED", await File.ReadAllTextAsync(state));
        }
        finally
        {
            await FakeImageContents.RunAsync(_cgroups, "rm -rf frozen empty");
        }
    }

    [Fact]
    public async Task Processes_are_found_in_cgroups_of_any_name_and_depth()
    {
        const string Script = """
            touch cgroup.controllers; mkdir pod; cd pod; odd=$(printf 'x\377'); long=$(printf %0250d 0)
            mkdir .x $odd; echo 1 > .x/cgroup.procs; echo 2 > $odd/cgroup.procs
            mkdir deep; echo 3 > deep/cgroup.procs
            for i in $(seq 20); do mkdir outer; mv deep outer/$long; mv outer deep; done
            """;
        try
        {
            await FakeImageContents.RunAsync(_cgroups, Script);
            Assert.Equal("1 2 3", string.Join(' ', new PodCgroups(_cgroups).Measure("/pod").Processes.Order(StringComparer.Ordinal)));
        }
        finally
        {
            await FakeImageContents.RunAsync(_cgroups, "rm -rf pod");
        }
    }
}
