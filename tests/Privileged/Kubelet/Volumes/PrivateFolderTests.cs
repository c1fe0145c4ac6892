using System.Diagnostics;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Kubelet.Tests.Volumes;

public sealed class PrivateFolderTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-kubelet-test-").FullName;

    public void Dispose() => FolderRemoval.Remove(_folder);

    [Fact]
    public void Other_users_cannot_enter_where_volumes_and_secrets_lie()
    {
        var paths = new KubeletPaths(_folder, Path.Combine(_folder, "logs"));
        Directory.CreateDirectory(paths.Pods);
        var volumes = TestVolumes.Manager(paths);
        volumes.Prepare();
        try
        {
            foreach (var folder in new[] { paths.Pods, paths.Memory })
                Assert.Equal((UnixFileMode)0,
                    File.GetUnixFileMode(folder) & (UnixFileMode.OtherExecute | UnixFileMode.OtherRead | UnixFileMode.OtherWrite));
        }
        finally
        {
            using var umount = Process.Start("umount", [paths.Memory]);
            umount.WaitForExit();
        }
    }
}
