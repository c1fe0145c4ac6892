namespace MiniKube.Testing.Host.Sandbox;

/// <summary>Builds a root that has the machine's files, with the pod's mounts on top. A mount point cannot be created in a folder of the
/// machine, so such a folder and its parents are mirrored: replaced by a folder in memory that leads to each of their entries.</summary>
/// <param name="root">A path that does not exist yet.</param>
internal sealed class SandboxRoot(string root)
{
    /// <summary>Where the unchanged root of the machine is afterwards.</summary>
    public const string Machine = "/.machine";

    private readonly string _temporary = SandboxCalls.Resolve("/tmp");
    private readonly List<string> _needed = [], _required = [], _private = [];
    private readonly List<Mount> _mounts = [];

    public bool IsEntered { get; private set; }

    /// <summary>Names a path that stays as it is on the machine, unless a mount hides it.</summary>
    /// <param name="isRequired">A mount that hides it is an error.</param>
    public void Keep(string path, bool isRequired)
    {
        string[] names = [path, SandboxCalls.Resolve(path)];
        _needed.AddRange(names);
        if (isRequired) _required.AddRange(names);
    }

    /// <summary>A mount must be added before those inside it.</summary>
    /// <param name="isScratch">The program only needs to write there, so the machine's entries can stay if it is <c>/tmp</c>.
    /// No other volume shows them, because a program may clear its volume.</param>
    public void Add(string source, string path, bool isScratch)
    {
        var outer = _mounts.Find(mount => IsInside(source, mount.Source));
        if (outer is not null) return; // the sources are nested as the mounts are
        var target = SandboxCalls.Resolve(path);
        if (isScratch && target == _temporary) return;
        _mounts.Add(new Mount(source, target, Directory.Exists(source)));
    }

    /// <summary>Makes it the root of this process.</summary>
    public void Enter()
    {
        foreach (var mount in _mounts)
        {
            if (_required.Find(path => IsInside(path, mount.Target)) is { } hidden)
                throw new IOException($"the volume at {mount.Target} would hide {hidden}. Move that, or change the volume's mountPath.");
        }

        _private.Add(_temporary);
        foreach (var mount in _mounts.FindAll(mount => !mount.HasPointIn(""))) _private.Add(Path.GetDirectoryName(mount.Target)!);
        Directory.CreateDirectory(root);
        SandboxCalls.MountEmpty(root);
        Mirror("/");
        foreach (var mount in _mounts)
        {
            if (!mount.HasPointIn(root))
            {
                Directory.CreateDirectory(root + (mount.IsFolder ? mount.Target : Path.GetDirectoryName(mount.Target)));
                if (!mount.IsFolder) File.WriteAllBytes(root + mount.Target, []);
            }

            SandboxCalls.Bind(mount.Source, root + mount.Target);
        }

        Directory.CreateDirectory(root + Machine);
        SandboxCalls.ChangeRoot(root, root + Machine);
        IsEntered = true;
    }

    private static bool IsInside(string path, string folder) =>
        path.StartsWith(folder, StringComparison.Ordinal) && (path.Length == folder.Length || path[folder.Length] == '/' || folder == "/");

    private void Mirror(string folder)
    {
        Directory.CreateDirectory(root + folder);
        foreach (var path in Entries(folder))
        {
            if (path == Machine || _mounts.Exists(mount => mount.Target == path)) continue;
            if (_private.Exists(other => IsInside(other, path))) Mirror(path);
            else if (_needed.Exists(needed => IsInside(needed, path))) Bind(path);
            else if (IsLeftover(path)) continue;
            // A link costs less than a mount, and /tmp can have thousands of entries.
            else if (folder == _temporary && !_mounts.Exists(mount => IsInside(mount.Target, path))) Link(path);
            else Bind(path);
        }
    }

    /// <summary>An operator that once ran on the machine may have left a folder of certificates, which all sandboxes would share.</summary>
    private bool IsLeftover(string path) => IsInside(path, _temporary)
        && (path.StartsWith($"{_temporary}/k8s-", StringComparison.Ordinal) || path.Contains("cert", StringComparison.Ordinal));

    /// <summary>Includes the entries that lead to known paths, because the folder may be missing or unreadable.</summary>
    private HashSet<string> Entries(string folder)
    {
        var all = new EnumerationOptions { AttributesToSkip = FileAttributes.None, IgnoreInaccessible = true };
        HashSet<string> entries = Directory.Exists(folder) ? [.. Directory.EnumerateFileSystemEntries(folder, "*", all)] : [];
        foreach (var known in _private.Concat(_needed.FindAll(Path.Exists)).Where(path => path != folder && IsInside(path, folder)))
            entries.Add(known.IndexOf('/', folder.Length + 1) is > 0 and var end ? known[..end] : known);
        return entries;
    }

    /// <summary>A file gets a link, because a mount would not follow it when it is replaced.</summary>
    private void Bind(string path)
    {
        var entry = new DirectoryInfo(path);
        if (entry.LinkTarget is { } target)
        {
            File.CreateSymbolicLink(root + path, target);
            return;
        }

        if (entry.Exists)
        {
            Directory.CreateDirectory(root + path);
            if (SandboxCalls.TryBind(path, root + path)) return;
            Directory.Delete(root + path);
        }

        Link(path);
    }

    private void Link(string path) => File.CreateSymbolicLink(root + path, Machine + path);

    private sealed record Mount(string Source, string Target, bool IsFolder)
    {
        /// <summary>The target has been resolved, so a link there is a broken one.</summary>
        public bool HasPointIn(string top) =>
            IsFolder ? Directory.Exists(top + Target) : new FileInfo(top + Target) is { Exists: true, LinkTarget: null };
    }
}
