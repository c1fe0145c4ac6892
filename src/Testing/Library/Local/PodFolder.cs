using System.Runtime.InteropServices;
using System.Text;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Local;

/// <summary>A private temporary folder with the kubeconfig and the volumes of a pod. Thread-safe.</summary>
/// <remarks>The program can leave anything in it. A symbolic link there is never followed, because it would lead to the machine's files.
/// </remarks>
internal sealed partial class PodFolder : IDisposable
{
    public const string Prefix = "mk-pod-";

    private const string Data = "..data";
    private const UnixFileMode ReadWrite = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Leaves room for our names within the 108 bytes of a socket's path.</summary>
    private const int MaxParentLength = 80;

    private readonly Dictionary<string, (IReadOnlyList<PodFile> Files, string Version)> _written = new(StringComparer.Ordinal);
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

    /// <param name="isStart">Puts back the files that an earlier instance has changed or deleted. As in Kubernetes, a file that is mounted
    /// by <c>subPath</c> changes only then.</param>
    /// <exception cref="TestClusterException">A file could not be written.</exception>
    public void Write(PodContainer container, bool isStart)
    {
        try
        {
            lock (_written)
            {
                Replace(Kubeconfig, new PodFile("", ReadWrite, Encoding.UTF8.GetBytes(container.Kubeconfig)));
                foreach (var mount in container.Mounts.Where(mount => isStart || (!mount.IsFile && HasChanged(mount))))
                    Write(mount, container.Mounts);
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
            Remove(Root);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Windows keeps a file that is open.
        }
    }

    public static bool AreSame(IReadOnlyList<PodFile> one, IReadOnlyList<PodFile> other) =>
        one.Count == other.Count && one.Zip(other, AreEqual).All(isEqual => isEqual);

    private static bool AreEqual(PodFile one, PodFile other) =>
        one.Path == other.Path && one.Mode == other.Mode && one.Content.AsSpan().SequenceEqual(other.Content);

    /// <summary>Deletes whatever is at the path.</summary>
    private static void Remove(string path)
    {
        var folder = new DirectoryInfo(path);
        if (folder is { Exists: true, LinkTarget: null })
        {
            Unlock(folder);
            foreach (var entry in Directory.GetFileSystemEntries(path)) Remove(entry);
        }

        if (folder.Exists) folder.Delete();
        else File.Delete(path);
    }

    private static void Unlock(DirectoryInfo folder)
    {
        const UnixFileMode all = ReadWrite | UnixFileMode.UserExecute;
        if (!OperatingSystem.IsWindows() && !folder.UnixFileMode.HasFlag(all)) folder.UnixFileMode |= all;
    }

    /// <summary>Makes the path and its parents folders that can be written. One that exists stays, because a sandbox may have mounted it.
    /// </summary>
    private void MakeFolder(string path)
    {
        if (path.Length > Root.Length) MakeFolder(Path.GetDirectoryName(path)!);
        if (new DirectoryInfo(path) is { Exists: true, LinkTarget: null } folder) Unlock(folder);
        else
        {
            Remove(path);
            Directory.CreateDirectory(path);
        }
    }

    private void Overwrite(string path, PodFile file)
    {
        MakeFolder(Path.GetDirectoryName(path)!);
        if (new FileInfo(path) is not { Exists: true, LinkTarget: null }) Remove(path);
        if (!OperatingSystem.IsWindows() && File.Exists(path)) File.SetUnixFileMode(path, ReadWrite);
        File.WriteAllBytes(path, file.Content);
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(path, file.Mode | UnixFileMode.UserRead);
    }

    private void Replace(string path, PodFile file)
    {
        var next = Path.Combine(Root, "next");
        Overwrite(next, file);
        MakeFolder(Path.GetDirectoryName(path)!);
        if (Directory.Exists(path)) Remove(path);
        File.Move(next, path, overwrite: true);
    }

    private bool HasChanged(PodMount mount) => !_written.TryGetValue(mount.Path, out var before) || !AreSame(before.Files, mount.Files);

    private void Write(PodMount mount, IReadOnlyList<PodMount> all)
    {
        var (path, version) = (PathOf(mount.Path), $"..{++_version}");
        if (mount.IsScratch) MakeFolder(path);
        else if (mount.IsFile) Overwrite(path, mount.Files[0]);
        else if (OperatingSystem.IsWindows()) ReplaceEach(path, _written.GetValueOrDefault(mount.Path).Files ?? [], mount.Files);
        else ReplaceAll(mount, version, all);
        _written[mount.Path] = (mount.Files, version);
    }

    /// <summary>On Windows, links need a privilege.</summary>
    private void ReplaceEach(string folder, IReadOnlyList<PodFile> before, IReadOnlyList<PodFile> files)
    {
        MakeFolder(folder);
        foreach (var file in before.ExceptBy(files.Select(f => f.Path), f => f.Path)) File.Delete(Path.Combine(folder, file.Path));
        foreach (var file in files) Replace(Path.Combine(folder, file.Path), file);
    }

    /// <summary>Uses the kubelet's layout, on which file watchers rely: each key links through <c>..data</c> to the current version.
    /// </summary>
    private void ReplaceAll(PodMount mount, string version, IReadOnlyList<PodMount> all)
    {
        var (folder, (before, old)) = (PathOf(mount.Path), _written.GetValueOrDefault(mount.Path));
        MakeFolder(In(version));
        foreach (var file in mount.Files) Overwrite(Path.Combine(In(version), file.Path), file);
        Link($"{Data}_tmp", version);
        if (new FileInfo(In(Data)).LinkTarget is null) Remove(In(Data));
        // .NET refuses to replace a link to a folder.
        if (Rename(In($"{Data}_tmp"), In(Data)) != 0) throw new IOException($"{In(Data)}: {Marshal.GetLastPInvokeErrorMessage()}");
        // An inner mount hides a key of the same name.
        foreach (var name in Names(mount.Files).Where(name => !all.Any(inner => PodCommand.IsInside(inner.Path, $"{mount.Path}/{name}"))))
            Link(name, $"{Data}/{name}");
        foreach (var link in Names(before ?? []).Except(Names(mount.Files)).Select(name => new FileInfo(In(name))))
        {
            if (link.LinkTarget is not null) link.Delete();
        }

        if (old is not null) Remove(In(old));

        string In(string name) => Path.Combine(folder, name);
        static IEnumerable<string> Names(IReadOnlyList<PodFile> all) => all.Select(file => file.Path.Split('/').First(part => part != "."));

        void Link(string name, string target)
        {
            if (new FileInfo(In(name)).LinkTarget == target) return;
            Remove(In(name));
            File.CreateSymbolicLink(In(name), target);
        }
    }

    [LibraryImport("libc", EntryPoint = "rename", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Rename(string from, string to);
}
