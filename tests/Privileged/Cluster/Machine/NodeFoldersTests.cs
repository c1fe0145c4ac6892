using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cluster.Tests.Machine;

/// <summary>In a private mount namespace, <c>own</c> stands for a node's folder, and <c>var</c> has the standard paths.</summary>
public sealed class NodeFoldersTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-folders").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Both_paths_have_the_same_mounts_and_nothing_is_left() => Assert.Equal("4 0 own", await RunAsync("""
        mkdir own/kubelet/old own/kubelet/new; mount -t tmpfs of-a-pod own/kubelet/old
        show spare; show spare
        mount -t tmpfs of-a-pod var/lib/kubelet/new; grep -c of-a-pod /proc/self/mounts
        umount own/kubelet/old own/kubelet/new; grep -c of-a-pod /proc/self/mounts || true
        release; ls
        """));

    [Fact]
    public async Task The_folders_of_another_Kubernetes_stay_visible_on_a_machine() => Assert.Equal("1 theirs theirs", await RunAsync("""
        mkdir -p var/lib/kubelet var/log/pods; touch var/lib/kubelet/theirs own/logs/ours
        show spare | grep -c 'var/lib/kubelet has files of other software'
        ls var/lib/kubelet; ls var/log/pods
        release; ls var/lib/kubelet; ls var/log/pods
        """));

    [Fact]
    public async Task A_node_in_a_namespace_covers_them() => Assert.Equal("ours theirs", await RunAsync("""
        mkdir -p var/lib/kubelet; touch var/lib/kubelet/theirs own/kubelet/ours
        show cover; ls var/lib/kubelet
        release; ls var/lib/kubelet
        """));

    [Fact]
    public async Task A_folder_that_was_deleted_is_mounted_again() => Assert.Equal("new", await RunAsync("""
        show spare; rmdir own/logs; mkdir -p own/logs/new
        show spare; ls var/log/pods
        """));

    [Fact]
    public async Task Standard_CNI_plugins_run_and_installed_ones_stay()
    {
        var (standard, own) = (Directory.CreateDirectory($"{_folder}/it's").FullName, Directory.CreateDirectory($"{_folder}/bin").FullName);
        foreach (var name in (string[])["ptp", "portmap", "bridge"]) File.CreateSymbolicLink($"{standard}/{name}", "/bin/sh");
        await File.WriteAllTextAsync($"{own}/portmap", "");
        await File.WriteAllTextAsync($"{own}/bridge", "installed");
        NodeCniPrograms.Prepare(own, standard);
        var result = await Tool.RunAsync("sh", ["-ec", "cd $0; ./ptp -c 'echo a'; ./portmap -c 'echo b'; cat bridge", own]);
        Assert.Equal("a\nb\ninstalled", result.Require().Trim());
    }

    [Theory]
    [InlineData("kubelet/pods/1/volumes/kubernetes.io~nfs/share", true)]
    [InlineData("kubelet/plugins/kubernetes.io/csi/driver/1/globalmount", true)]
    [InlineData("kubelet", false)]
    public async Task A_wipe_empties_a_disk_of_the_node_but_not_a_volume_that_is_still_mounted(string place, bool isKept)
    {
        var paths = new ClusterPaths($"{_folder}/state");
        var mount = Directory.CreateDirectory(Path.Combine(paths.Node(1), place)).FullName;
        (await Tool.RunAsync("mount", ["-t", "tmpfs", "none", mount])).Require();
        try
        {
            await File.WriteAllTextAsync($"{mount}/data", "");
            StateFolder.Delete(paths);
            Assert.Equal(isKept, File.Exists($"{mount}/data"));
        }
        finally
        {
            await Tool.RunAsync("umount", ["--lazy", mount]);
        }
    }

    /// <returns>The lines of the output, joined by spaces.</returns>
    private async Task<string> RunAsync(string script)
    {
        var result = await Tool.RunAsync("unshare", ["--mount", "sh", "-ec", $$"""
            mount -t tmpfs none $0; cd $0; mkdir -p own/kubelet own/logs
            folders="$0/own/kubelet $0/var/lib/kubelet $0/own/logs $0/var/log/pods"
            show() { sh -c "$MOUNT" folders record $1 $folders; }
            release() { sh -c "$UNMOUNT" folders record $folders; }
            {{script}}
            """, _folder], null,
            [("MOUNT", ShellScripts.Inline("mount-node-folders.sh")), ("UNMOUNT", ShellScripts.Inline("unmount-node-folders.sh"))]);
        return string.Join(' ', result.Require().Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }
}
