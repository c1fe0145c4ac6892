using System.Text.Json.Nodes;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cluster.Tests;

/// <summary>The script, with a crun whose container is a process that sleeps.</summary>
public sealed class GuardedCrunTests : IDisposable
{
    private readonly ClusterPaths _paths = new(Directory.CreateTempSubdirectory("mk-crun").FullName);

    public void Dispose() => Directory.Delete(_paths.Root, recursive: true);

    [Fact]
    public void It_is_the_default_runtime() =>
        Assert.Contains($"BinaryName = \"{GuardedCrun.FileOf(1, _paths)}\"", ContainerdProcess.Config(1, _paths), StringComparison.Ordinal);

    [Theory]
    [InlineData("mkdir rootfs/dev", "", "create 0")]
    [InlineData("mkdir rootfs/dev", ">/dev/null", "create 0")]
    [InlineData("ln -s /etc rootfs/dev", "", "1 /dev must not be a symbolic link in the image")]
    [InlineData("mkdir rootfs/dev", ">file-of-the-node", "create delete 1 /dev/null and /dev/pts must not be replaced by a volume")]
    [InlineData("ln -s /bin/true mk", "", "create 0", "--console-socket s")]
    [InlineData("ln -s /bin/false mk", "", "1 could not arrange the mounts in /dev; with a terminal, they must not be nested", "--console-socket s")]
    public async Task A_container_with_links_in_dev_is_refused(string setUp, string redirection, string expected, string options = "")
    {
        GuardedCrun.Write(1, _paths with { Binaries = _paths.Root });
        await File.WriteAllTextAsync(Path.Combine(_paths.Root, "crun"), $$"""
            #!/bin/sh
            case $3 in delete) echo delete >>calls; exit ;; esac
            echo create >>calls
            { sleep 60 & } {{redirection}}
            printf $! >pid
            """);
        var result = await Tool.RunAsync("sh", ["-c", $"""
            cd {_paths.Root}; chmod +x crun; mkdir rootfs; {setUp}; touch calls log
            PATH=$PWD:$PATH
            {GuardedCrun.FileOf(1, _paths)} --root state --log log create --bundle . --pid-file pid {options} id >output 2>&1
            code=$?
            [ ! -e pid ] || kill $(cat pid)
            echo $(cat calls) $code $(cut -d'"' -f8 log)
            """]);
        Assert.Equal(expected, result.Output.Trim());
    }

    [Theory]
    [InlineData("create --bundle . --pid-file pid", "exec waits, create waits, afterwards free")]
    [InlineData("exec --process spec", "create waits,")]
    public async Task No_other_process_of_a_pod_starts_while_a_container_is_created(string command, string expected)
    {
        GuardedCrun.Write(1, _paths);
        await File.WriteAllTextAsync(Path.Combine(_paths.Root, "crun"), """
            #!/bin/sh
            flock --nonblock --shared crun.lock true || echo exec waits, >>seen
            flock --nonblock crun.lock true || echo create waits, >>seen
            sleep 60 &
            printf $! >pid
            """);
        var result = await Tool.RunAsync("sh", ["-c", $"""
            cd {_paths.Root}; chmod +x crun
            PATH=$PWD:$PATH {GuardedCrun.FileOf(1, _paths)} {command} id >output 2>&1
            echo $(cat seen; flock --nonblock crun.lock echo afterwards free)
            kill $(cat pid)
            """]);
        Assert.Equal(expected, result.Output.Trim());
    }

    [Theory]
    [InlineData("/proc /dev /dev/pts /devel /dev/shm/ /v/link /dev/../x", "/proc /devel /v/link /dev/../x /dev /dev/pts /dev/shm")]
    [InlineData("/dev /x/../dev/. /dev/dri/card0 /x", "/x /dev /dev /dev/dri/card0")]
    public void Dev_is_mounted_after_all_volumes_that_could_lead_there(string before, string after) =>
        Assert.Equal(Config(after), GuardedCrun.MountDevLast(Config(before)));

    [Fact]
    public void A_mount_in_a_volume_in_dev_is_refused() =>
        Assert.Throws<ClusterException>(() => GuardedCrun.MountDevLast(Config("/dev /dev/shm /dev//shm/link")));

    private static string Config(string destinations) => new JsonObject
    {
        ["mounts"] = new JsonArray([.. destinations.Split(' ').Select(d => new JsonObject { ["destination"] = d })]),
    }.ToJsonString();
}
