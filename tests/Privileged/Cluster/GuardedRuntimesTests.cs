using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cluster.Tests;

/// <summary>The script, with a runtime whose container is a process that sleeps.</summary>
// A child that another test is starting would inherit a script while it is open for writing, and it could not be run.
[CollectionDefinition(nameof(GuardedRuntimesTests), DisableParallelization = true), Collection(nameof(GuardedRuntimesTests))]
public sealed class GuardedRuntimesTests : IDisposable
{
    private readonly ClusterPaths _paths = new(Directory.CreateTempSubdirectory("mk-crun").FullName);

    public void Dispose() => Directory.Delete(_paths.Root, recursive: true);

    [Fact]
    public void All_handlers_are_guarded() => Assert.Equal(
        [GuardedRuntimes.FileOf(1, _paths, "crun"), GuardedRuntimes.FileOf(1, _paths, "runc")],
        ContainerdProcess.Config(1, _paths).Split("BinaryName = \"").Skip(1).Select(rest => rest.Split('"')[0]));

    [Fact]
    public void Installed_shims_are_found_but_cannot_replace_the_guarded_handlers()
    {
        string[] folders = [$"{_paths.Root}/a", $"{_paths.Root}/b", $"{_paths.Root}/\""];
        string[] shims = ["runc-v2", "crun-v1", "runsc-v1", "runsc-v1.old", "Odd.name-v1"];
        foreach (var folder in folders)
        {
            Directory.CreateDirectory(folder);
            foreach (var shim in shims) File.WriteAllText($"{folder}/containerd-shim-{shim}", "");
        }
        File.WriteAllText($"{folders[1]}/containerd-shim-kata-qemu-v2", "");

        Assert.Equal(
            [
                new RuntimeShim("kata-qemu", "v2", $"{folders[1]}/containerd-shim-kata-qemu-v2"),
                new RuntimeShim("runsc", "v1", $"{folders[0]}/containerd-shim-runsc-v1"),
            ],
            RuntimeShim.Find($"{folders[2]}:{_paths.Root}/missing::{folders[0]}:{folders[1]}"));
    }

    [Theory]
    [InlineData("mkdir rootfs/dev", "", "create 0")]
    [InlineData("mkdir rootfs/dev", ">/dev/null", "create 0")]
    [InlineData("ln -s /etc rootfs/dev", "", "1 /dev must not be a symbolic link in the image")]
    [InlineData("mkdir rootfs/dev", ">file-of-the-node", "create delete 1 /dev/null and /dev/pts must not be replaced by a volume")]
    [InlineData("ln -s /bin/true mk", "", "create 0", "--console-socket s")]
    [InlineData("ln -s /bin/false mk", "", "1 could not arrange the mounts in /dev; with a terminal, they must not be nested", "--console-socket s")]
    [InlineData("""echo '{"type":"bind","source":"/not-mounted"}' >config.json""", "",
        "create delete 1 volumes must not be mounted at /, in /proc or /sys, or through symbolic links that change during the mount")]
    [InlineData("echo exit 3 >awk; chmod +x awk", "",
        "create delete 1 the mount table of the container is too large: it has too many mounts, or their paths are too long"
        + " (MiniKube's limit mount-table-per-container: 8 MB)")]
    [InlineData("ln -s /bin/true mk", "", "create 0", "", "runc")]
    [InlineData("ln -s /etc rootfs/dev", "", "1 /dev must not be a symbolic link in the image", "", "runc")]
    [InlineData("ln -s /bin/false mk", "",
        "1 with runc, volumes must not be mounted inside other volumes, at / or /dev, or in /proc, /sys or /dev/pts", "", "runc")]
    public async Task A_container_with_dangerous_links_is_refused(string setUp, string redirection, string expected, string options = "",
        string runtime = "crun")
    {
        GuardedRuntimes.Write(1, _paths with { Binaries = _paths.Root });
        await File.WriteAllTextAsync(Path.Combine(_paths.Root, runtime), $$"""
            #!/bin/sh
            case $3 in delete) echo delete >>calls; exit ;; esac
            echo create >>calls
            { sleep 60 & } {{redirection}}
            printf $! >pid
            """);
        var result = await Tool.RunAsync("sh", ["-c", $"""
            cd {_paths.Root}; chmod +x {runtime}; mkdir rootfs; {setUp}; touch calls log config.json
            PATH=$PWD:$PATH
            {GuardedRuntimes.FileOf(1, _paths, runtime)} --root state --log log create --bundle . --pid-file pid {options} id >output 2>&1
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
        GuardedRuntimes.Write(1, _paths);
        await File.WriteAllTextAsync(Path.Combine(_paths.Root, "crun"), """
            #!/bin/sh
            flock --nonblock --shared runtime.lock true || echo exec waits, >>seen
            flock --nonblock runtime.lock true || echo create waits, >>seen
            sleep 60 &
            printf $! >pid
            """);
        var result = await Tool.RunAsync("sh", ["-c", $"""
            cd {_paths.Root}; chmod +x crun; touch config.json
            PATH=$PWD:$PATH {GuardedRuntimes.FileOf(1, _paths, "crun")} {command} id >output 2>&1
            echo $(cat seen; flock --nonblock runtime.lock echo afterwards free)
            kill $(cat pid)
            """]);
        Assert.Equal(expected, result.Output.Trim());
    }

    [Theory]
    [InlineData("true", "--overlay2=none --dcache=0 --log=log create --bundle . --user-log ./gvisor.log id 0 /dev/null")]
    [InlineData("false", "1 /dev/null with gVisor, volumes and the working directory must not be inside a volume, and no volume at the")]
    public async Task Runsc_gets_only_arranged_bundles_and_cannot_fill_its_log(string mk, string expected)
    {
        GuardedRuntimes.Write(1, _paths with { Binaries = _paths.Root });
        var result = await Tool.RunAsync("sh", ["-c", $"""
            cd {_paths.Root}; ln -s /bin/{mk} mk; ln -s /bin/echo runsc; touch log
            echo $(PATH=$PWD:$PATH {GuardedRuntimes.FileOf(1, _paths, "runsc")} --log=log create --bundle . --user-log ./gvisor.log id
              echo $?; readlink gvisor.log; cut -d'"' -f8 log)
            """]);
        Assert.StartsWith(expected, result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_runtime_of_NVIDIA_runs_the_guarded_crun()
    {
        GuardedRuntimes.Write(1, _paths);
        var result = await Tool.RunAsync("sh", ["-c", $"""
            cd {_paths.Root}; mkdir rootfs; ln -s /etc rootfs/dev; ln -s /bin/echo crun
            printf '#!/bin/sh\nexec runc "$@"' >nvidia-container-runtime; chmod +x nvidia-container-runtime
            PATH=$PWD:$PATH handler={GuardedRuntimes.FileOf(1, _paths, "nvidia")}
            echo $($handler state id; $handler --log log create --bundle . id; cut -d'"' -f8 log)
            """]);
        Assert.Equal("state id /dev must not be a symbolic link in the image", result.Output.Trim());
    }

    [Fact]
    public async Task A_shim_whose_folder_was_removed_uses_the_lock_of_the_sandbox()
    {
        GuardedRuntimes.Write(1, _paths);
        var result = await Tool.RunAsync("sh", ["-c", $$"""
            top={{_paths.Root}}; cd $top; ln -s /bin/true crun; mkdir removed container ab12
            echo '{"io.kubernetes.cri.sandbox-id":"ab12"}' >container/config.json
            cd removed; rmdir $top/removed
            PATH=$top:$PATH {{GuardedRuntimes.FileOf(1, _paths, "crun")}} --log $top/container/log exec --process spec id 2>/dev/null
            echo $? $(ls $top/ab12)
            """]);
        Assert.Equal("0 runtime.lock", result.Output.Trim());
    }

    [Theory]
    [InlineData(2000, 4000)]
    [InlineData(1, 33_000)]
    public Task A_container_with_a_huge_mount_table_is_refused(int count, int length) =>
        Read_only_volumes_must_be_read_only_wherever_they_are(
            3, "/k/empty,rw", string.Join(' ', Enumerable.Repeat($"8:1,/data/empty,/{new string('e', length)},rw", count)));

    /// <param name="volumes">The source and the mode of each volume.</param>
    /// <param name="mounts">The device, root, place and mode of each mount of the container.</param>
    [Theory]
    [InlineData(0, "/k/secret,ro /k/empty,rw", "8:1,/data/secret,/s,ro 8:1,/data/empty,/e,rw")]
    [InlineData(1, "/k/secret,ro /k/empty,rw", "8:1,/data/secret,/s,rw 8:1,/data/empty,/e,ro")]
    [InlineData(0, "/k/empty,ro /k/empty,rw", "8:1,/data/empty,/a,ro 8:1,/data/empty,/b,rw")]
    [InlineData(0, "/k/image,ro", "8:1,/layer,/i,ro")]
    [InlineData(1, "/k/image,ro", "8:1,/layer,/i,rw")]
    [InlineData(1, "/k/secret,ro /k/secret,ro", "8:1,/data/secret,/s,ro")]
    [InlineData(1, "/k/empty,rw", "8:1,/data/empty,/proc,rw")]
    [InlineData(0, "/k/covered/x,ro", "8:1,/data/covered/x,/x,ro")]
    [InlineData(0, "/k/file,ro", "8:1,/data/file//deleted,/f,ro")]
    [InlineData(0, "/k,ro /k/image,ro", "8:1,/data,/k,ro 8:1,/layer,/k/image,rw 8:1,/layer,/i,ro")]
    [InlineData(0, "/,ro /k/secret,ro", "8:0,/,/host,ro 8:1,/data/secret,/s,ro 8:1,/data/secret,/host/rootfs/s,rw")]
    [InlineData(0, "/sys,ro /dev/null,ro", "")]
    public async Task Read_only_volumes_must_be_read_only_wherever_they_are(int exitCode, string volumes, string mounts)
    {
        GuardedRuntimes.Write(1, _paths);
        var (config, node, container) = ($"{_paths.Root}/config", $"{_paths.Root}/node", $"{_paths.Root}/own");
        await File.WriteAllTextAsync(config, string.Join(',', Items(volumes).Select(v =>
            $$"""{"destination":"/x","type":"bind","source":"{{v[0]}}","options":["rbind","{{v[1]}}"]}""")));
        await File.WriteAllLinesAsync(node,
            ["1 0 8:0 / / rw", "2 1 8:2 / /k/covered rw", "3 1 8:1 /data /k rw", "4 3 8:1 /layer /k/image ro"]);
        await File.WriteAllLinesAsync(container, Items(mounts).Select(m => "9 8 " + string.Join(' ', m)));

        // The nodes of docker compose have the awk of BusyBox.
        foreach (var awk in new[] { "awk", "busybox awk" })
        {
            var result = await Tool.RunAsync("sh",
                ["-c", $"{awk} -f {_paths.Node(1)}/bin/check-mounts.awk {config} {node} {container}; echo $?"]);
            Assert.Equal($"{exitCode}", result.Output.Trim());
        }

        static IEnumerable<string[]> Items(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(i => i.Split(','));
    }
}
