using System.Runtime.InteropServices;
using System.Text;

namespace MiniKube.Testing.Local;

/// <summary>A private temporary folder with the kubeconfig and the volumes of a pod. Thread-safe.</summary>
internal sealed partial class PodFolder : IDisposable
{
    private const string Prefix = "mk-pod-", Data = "..data";
    private const UnixFileMode ReadWrite = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Leaves room for our names within the 108 bytes of a socket's path.</summary>
    private const int MaxParentLength = 80;

    private readonly Dictionary<string, IReadOnlyList<PodFile>> _written = new(StringComparer.Ordinal);
    private int _version;

    public string Root { get; } =
        OperatingSystem.IsLinux() && Encoding.UTF8.GetByteCount(Path.GetFullPath(Path.GetTempPath())) > MaxParentLength
            ? Directory.CreateDirectory($"/tmp/{Prefix}{Guid.NewGuid():N}", ReadWrite | UnixFileMode.UserExecute).FullName
            : Directory.CreateTempSubdirectory(Prefix).FullName;

    /// <summary>Leads to the ports of a program in namespaces.</summary>
    public string Socket => Path.Combine(Root, "ports");

    /// <summary>A home folder whose default kubeconfig is the pod's.</summary>
    public string Home => Path.Combine(Root, "home");

    public string Kubeconfig => Path.Combine(Home, ".kube", "config");

    /// <summary>Where a path of the container is on the machine.</summary>
    public string PathOf(string path) =>
        Path.Join(Root, "files", OperatingSystem.IsWindows() ? path.Replace('/', '\\') : Path.GetFullPath(path, "/"));

    /// <param name="isStart">As in Kubernetes, a file that is mounted by <c>subPath</c> changes only when the container starts.</param>
    /// <exception cref="TestClusterException">A file could not be written.</exception>
    public void Write(PodContainer container, bool isStart)
    {
        try
        {
            lock (_written)
            {
                Replace(Kubeconfig, new PodFile("", ReadWrite, Encoding.UTF8.GetBytes(container.Kubeconfig)));
                // Inner mounts come first, because they hide a key of the same name.
                foreach (var mount in container.Mounts.Reverse().Where(mount => isStart || !mount.IsFile)) Write(mount);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new TestClusterException($"The files of {container.Workload} could not be written: {e.Message}", e);
        }
    }

    public void Dispose()
    {
        try
        {
            if (Directory.Exists(Root)) Directory.Delete(Root, recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The program has made a folder read-only, or Windows keeps a file that is open.
        }
    }

    public static bool AreSame(IReadOnlyList<PodFile> one, IReadOnlyList<PodFile> other) =>
        one.Count == other.Count && one.Zip(other, AreEqual).All(isEqual => isEqual);

    private static bool AreEqual(PodFile one, PodFile other) =>
        one.Path == other.Path && one.Mode == other.Mode && one.Content.AsSpan().SequenceEqual(other.Content);

    private static void Overwrite(string path, PodFile file)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        if (!OperatingSystem.IsWindows() && File.Exists(path)) File.SetUnixFileMode(path, ReadWrite);
        File.WriteAllBytes(path, file.Content);
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(path, file.Mode | UnixFileMode.UserRead);
    }

    private void Replace(string path, PodFile file)
    {
        var next = Path.Combine(Root, "next");
        Overwrite(next, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.Move(next, path, overwrite: true);
    }

    private void Write(PodMount mount)
    {
        var (path, before) = (PathOf(mount.Path), _written.GetValueOrDefault(mount.Path));
        if (before is not null && AreSame(before, mount.Files)) return;
        if (mount.IsScratch) Directory.CreateDirectory(path);
        else if (mount.IsFile) Overwrite(path, mount.Files[0]);
        else if (OperatingSystem.IsWindows()) ReplaceEach(path, before ?? [], mount.Files);
        else ReplaceAll(path, before ?? [], mount.Files);
        _written[mount.Path] = mount.Files;
    }

    /// <summary>On Windows, links need a privilege.</summary>
    private void ReplaceEach(string folder, IReadOnlyList<PodFile> before, IReadOnlyList<PodFile> files)
    {
        Directory.CreateDirectory(folder);
        foreach (var file in before.ExceptBy(files.Select(f => f.Path), f => f.Path)) File.Delete(Path.Combine(folder, file.Path));
        foreach (var file in files) Replace(Path.Combine(folder, file.Path), file);
    }

    /// <summary>Uses the kubelet's layout, on which file watchers rely: each key links through <c>..data</c> to the current version.
    /// </summary>
    private void ReplaceAll(string folder, IReadOnlyList<PodFile> before, IReadOnlyList<PodFile> files)
    {
        var (version, old) = ($"..{++_version}", new FileInfo(In(Data)).LinkTarget);
        Directory.CreateDirectory(In(version));
        foreach (var file in files) Overwrite(Path.Combine(In(version), file.Path), file);
        File.CreateSymbolicLink(In($"{Data}_tmp"), version);
        // .NET refuses to replace a link to a folder.
        if (Rename(In($"{Data}_tmp"), In(Data)) != 0) throw new IOException($"{In(Data)}: {Marshal.GetLastPInvokeErrorMessage()}");
        foreach (var name in Names(files).Where(name => !Path.Exists(In(name)))) File.CreateSymbolicLink(In(name), $"{Data}/{name}");
        foreach (var link in Names(before).Except(Names(files)).Select(name => new FileInfo(In(name))))
        {
            if (link.LinkTarget is not null) link.Delete();
        }

        if (old is not null) Directory.Delete(In(old), recursive: true);

        string In(string name) => Path.Combine(folder, name);
        static IEnumerable<string> Names(IReadOnlyList<PodFile> all) => all.Select(file => file.Path.Split('/').First(part => part != "."));
    }

    [LibraryImport("libc", EntryPoint = "rename", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Rename(string from, string to);
}
