using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster;

/// <summary>The folder that a native executable makes for itself if it was installed alone. It is laid out like the tarball. The
/// executable is copied, because writing to the downloaded file would also change a hard link.</summary>
/// <param name="Home">Has a folder for each build.</param>
/// <param name="Executable">The file to copy.</param>
/// <param name="Programs">The names of all programs.</param>
/// <param name="Documents">The examples and the manual, with their relative paths.</param>
internal sealed record BuildFolder(
    string Home, string Id, string Executable, IReadOnlyList<string> Programs, IEnumerable<(string Name, Stream Content)> Documents)
{
    private const string Variable = "MK_BUILDS", Name = "minikube-mk";
    private const UnixFileMode Readable = (UnixFileMode)0b110_100_100, Runnable = (UnixFileMode)0b111_101_101;

    private static readonly TimeSpan LockInterval = TimeSpan.FromMilliseconds(20);

    public UnusedBuilds Unused { get; init; } = new("/proc", "/etc/systemd/system", TimeProvider.System);

    public string Binaries => Path.Combine(Root, "lib");

    public string Examples => Path.Combine(Root, "examples");

    public IEnumerable<string> Links => Programs.Where(name => name != NativeForm.FileName);

    private string Root => Path.Combine(Home, Id);

    /// <summary>Root ignores the home folder: under sudo it may be that of another user, and units start before it is mounted.</summary>
    public static string HomeOf(bool isRoot, Func<string, string?> variable, string userHome) => Path.GetFullPath(
        variable(Variable) is [_, ..] chosen ? chosen
        : isRoot ? $"/var/lib/{Name}"
        : variable("XDG_DATA_HOME") is ['/', ..] data ? $"{data}/{Name}"
        : $"{userHome}/.local/share/{Name}");

    /// <summary>Makes whatever is missing or cut short, and deletes unused builds. One process at a time does this. Files are replaced
    /// atomically, and the folder never is, because pods mount it.</summary>
    /// <returns>Whether the executable was copied.</returns>
    /// <exception cref="ClusterException">A file could not be written.</exception>
    public bool Install()
    {
        try
        {
            if (!Directory.Exists(Home)) CreateFolder(Home);
            using var turn = Lock();
            CreateFolder(Root);
            Unused.MarkUsed(Root);
            Unused.Delete(Home);
            WriteDocuments();
            return WritePrograms();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ClusterException($"cannot unpack the programs into {Root}: {e.Message}\nTo use another folder, set {Variable}.");
        }
    }

    public void KeepFor(string script)
    {
        using var turn = Lock();
        UnusedBuilds.AddScript(Root, script);
    }

    private IDisposable Lock()
    {
        while (true)
        {
            if (FileLock.TryTake(Path.Combine(Home, ".lock")) is { } taken) return taken;
            Thread.Sleep(LockInterval);
        }
    }

    private void WriteDocuments()
    {
        HashSet<string> folders = [Root];
        foreach (var (name, content) in Documents)
        {
            var file = Path.Combine(Root, name);
            if (IsComplete(file, content)) continue;
            for (var folder = Path.GetDirectoryName(file)!; folders.Add(folder); folder = Path.GetDirectoryName(folder)!)
                CreateFolder(folder);
            Write(file, content, isProgram: false);
        }
    }

    /// <summary>They are on disk when this returns, because units start them after a power cut.</summary>
    private bool WritePrograms()
    {
        CreateFolder(Binaries);
        using var content = File.OpenRead(Executable);
        var (file, entry) = (Path.Combine(Binaries, NativeForm.FileName), Path.Combine(Root, NativeForm.FileName));
        var isNew = !IsComplete(file, content) || !File.GetUnixFileMode(file).HasFlag(Runnable);
        if (isNew) Write(file, content, isProgram: true);
        var linked = Links.Select(name => Path.Combine(Binaries, name)).Append(entry).Count(link => Link(link, file));
        if (isNew || linked > 0) Array.ForEach([Binaries, Root, Home], DurableFiles.SyncFolder);
        return isNew;
    }

    private static bool IsComplete(string file, Stream content) =>
        new FileInfo(file) is { Exists: true } present && present.Length == content.Length;

    /// <summary>Pods and the user of a cluster must be able to enter it, whatever the umask is.</summary>
    private static void CreateFolder(string folder) => Directory.CreateDirectory(folder).UnixFileMode = Runnable;

    private static void Write(string file, Stream content, bool isProgram)
    {
        var temporary = file + ".tmp";
        try
        {
            using (var written = File.Create(temporary))
            {
                File.SetUnixFileMode(temporary, isProgram ? Runnable : Readable);
                content.CopyTo(written);
                if (isProgram) DurableFiles.Flush(written);
            }

            File.Move(temporary, file, overwrite: true);
        }
        finally
        {
            File.Delete(temporary);
        }
    }

    /// <returns>False if the link was there.</returns>
    private static bool Link(string link, string file)
    {
        var target = Path.GetRelativePath(Path.GetDirectoryName(link)!, file);
        if (new FileInfo(link).LinkTarget == target) return false;
        File.Delete(link);
        File.CreateSymbolicLink(link, target);
        return true;
    }
}
