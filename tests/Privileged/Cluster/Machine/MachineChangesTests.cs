using System.Formats.Tar;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Images;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Protections;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Cluster.Tests.Machine;

/// <summary>What <c>mk up</c> writes to suit a machine.</summary>
public sealed class MachineChangesTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-machine-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("128", null, "1024", "128")]
    [InlineData("8192", null, "8192", "8192")]
    [InlineData("128", "4096", "1024", "4096")]
    public void A_low_limit_is_raised_while_the_cluster_runs(string before, string? meanwhile, string raised, string after)
    {
        var file = Path.Combine(Directory.CreateDirectory($"{_folder}/fs/inotify").FullName, "max_user_instances");
        File.WriteAllText(file, before);
        var settings = new KernelSettings(_folder, $"{_folder}/notes");
        settings.Raise();
        settings.Raise();
        Assert.Equal(raised, File.ReadAllText(file));

        if (meanwhile is not null) File.WriteAllText(file, meanwhile);
        settings.Restore();
        Assert.Equal(after, File.ReadAllText(file));
    }

    [Theory]
    [InlineData("1.3.0", "1.0.2")]
    [InlineData("1.2.1", "1.0.2")]
    [InlineData("1.1.0", "1.1.0")]
    public async Task An_old_crun_gets_a_version_that_it_accepts(string written, string seen)
    {
        var paths = new ClusterPaths(_folder);
        GuardedRuntimes.Write(1, paths);
        var result = await Tool.RunAsync("sh", ["-c", $$"""
            cd {{_folder}}; mkdir runtimes; printf '#!/bin/sh\ncut -d\\" -f4 config.json; exit 1' >runtimes/crun; chmod +x runtimes/crun
            echo '{"ociVersion":"{{written}}","process":{} }' >config.json
            {{GuardedRuntimes.FileOf(1, paths, "crun")}} create --bundle . id
            """]);
        Assert.Equal(seen, result.Output.Trim());
    }

    [Fact]
    public void The_copy_of_a_runtime_follows_its_original()
    {
        var (paths, copy) = (new ClusterPaths(_folder), $"{_folder}/runtimes/crun");
        foreach (var original in (string[])["/bin/true", "/bin/false"])
        {
            RuntimeCopies.Ensure(paths, name => name == "crun" ? original : null);
            Assert.Null(new FileInfo(copy).LinkTarget);
            Assert.Equal(File.ReadAllBytes(original), File.ReadAllBytes(copy));
        }

        RuntimeCopies.Ensure(paths, _ => null);
        Assert.False(File.Exists(copy));
    }

    [Fact]
    public void The_local_images_get_a_new_name_when_their_files_change()
    {
        IReadOnlyList<string> Names(byte content) =>
            ImageArchive.NamesIn(LocalImages.Ensure(_folder, [new LayerEntry("bin/busybox", TarEntryType.RegularFile, [content])]));
        var first = Names(1);
        Assert.Equal(first, Names(1));
        Assert.StartsWith("docker.io/library/mk-local-images:", Assert.Single(Names(2).Except(first)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_loader_that_is_a_link_keeps_the_path_that_programs_name() =>
        Assert.Equal(["/usr/lib/libc.so.6", "/lib64/ld-linux-x86-64.so.2"],
        SystemLibraries.Parse(
            "\tlibc.so.6 => /usr/lib/libc.so.6 (0x1)\n\t/lib64/ld-linux-x86-64.so.2 => /usr/lib64/ld-linux-x86-64.so.2 (0x2)\n"));

    [Fact]
    public async Task With_systemd_a_process_leaves_the_cgroup_of_the_login()
    {
        Assert.Empty(LoginScope.Leave(path => path != "/run/systemd/system"));
        var words = LoginScope.Leave(path => path is "/run/systemd/system" or "/sys/fs/cgroup/cgroup.procs");
        Assert.Equal("/sys/fs/cgroup/mk/processes", words[^1]);

        var pid = await Tool.RunAsync(words[0], [.. words[1..^1], $"{_folder}/cgroup", "sh", "-c", "echo $$"]);
        Assert.Equal(pid.Require(), await File.ReadAllTextAsync($"{_folder}/cgroup/cgroup.procs"));
    }

    [Fact]
    public async Task A_shared_file_stays_with_its_user_when_root_replaces_it()
    {
        var paths = new ClusterPaths(_folder);
        paths.CreateFolders();
        PemFiles.WritePrivate(paths.AdminKubeconfig, "old");
        PemFiles.WritePrivate(paths.PkiFile("ca.key"), "key");
        await new SudoUser("user", 4321, 4321, "/nowhere").ShareAsync(paths, CancellationToken.None);
        PemFiles.WritePrivate(paths.AdminKubeconfig, "renewed");
        Assert.Equal("4321 600\n0 600\n",
            (await Tool.RunAsync("stat", ["-c", "%u %a", paths.AdminKubeconfig, paths.PkiFile("ca.key")])).Require());
    }
}
