using static MiniKube.Testing.Host.Sandbox.SandboxPaths;

namespace MiniKube.Testing.Host.Sandbox;

/// <summary>Builds a root that has the machine's files, with the pod's mounts on top. A mount point cannot be created in a folder of the
/// machine, so such a folder and its parents are mirrored: replaced by a folder in memory that leads to each of their entries.
/// <c>/tmp</c> is always a folder of the pod.</summary>
/// <param name="root">A path that does not exist yet.</param>
internal sealed class SandboxRoot(string root)
{
    private readonly string _temporary = SandboxCalls.Resolve("/tmp");
    private readonly List<string> _private = [];
    private readonly HashSet<SandboxMount> _contained = [];
    private List<SandboxMount> _mounts = [];

    public ProgramPaths Paths { get; } = new();

    /// <summary>Null until the root is entered.</summary>
    public CoveredFiles? Covered { get; private set; }

    /// <summary>A mount must be added before those inside it.</summary>
    public void Add(string source, string path, MountKind kind)
    {
        source = SandboxCalls.Resolve(source);
        var outer = _mounts.FindLast(mount => IsInside(source, mount.Source));
        var target = outer is null ? SandboxCalls.Resolve(path) : outer.Target + source[outer.Source.Length..];
        _mounts.Add(new SandboxMount(source, target, kind, Directory.Exists(source)) { Path = path });
        // The sources are nested as the mounts are.
        if (outer is not null && !IsInMemory(outer)) _contained.Add(_mounts[^1]);
    }

    /// <summary>Makes it the root of this process.</summary>
    public void Enter()
    {
        RefuseHiddenProgram();
        if (!_mounts.Exists(mount => mount.Target == _temporary)) _mounts.Add(new("", _temporary, MountKind.Temporary, IsFolder: true));
        _mounts = [.. _mounts.OrderBy(mount => mount.Target, StringComparer.Ordinal)];
        var covered = new CoveredFiles(_mounts, Paths, _temporary);
        if (covered.Covers(AppContext.BaseDirectory) || covered.Covers(OwnAssemblies.Runtime)) OwnAssemblies.Load();

        _private.Add(Path.GetDirectoryName(_temporary)!);
        _private.AddRange(_mounts.Where(mount => !mount.HasPointIn("") && !Around(mount).Any())
            .Select(mount => Path.GetDirectoryName(mount.Target)!));
        Directory.CreateDirectory(root);
        SandboxCalls.MountEmpty(root);
        SandboxCalls.MakeUnbindable(root);
        Mirror("/");
        foreach (var mount in _mounts)
        {
            if (IsInMemory(mount)) Directory.CreateDirectory(root + mount.Target);
            else if (IsBound(mount)) Mount(mount, root, machine: "");
        }

        Directory.CreateDirectory(root + Pod);
        Directory.CreateDirectory(root + Machine);
        SandboxCalls.ChangeRoot(root, root + Machine);
        Covered = covered;
    }

    /// <summary>Undoes what an earlier instance of the program has done to the mounts, and to the paths of its project.</summary>
    public void Restore()
    {
        SandboxCalls.TryDetach(Pod);
        SandboxCalls.MountEmpty(Pod);
        // A mount moves with a parent that is renamed.
        var points = SandboxCalls.MountPoints();
        foreach (var mount in _mounts.Where(mount => IsBound(mount) && !points.Contains(mount.Target)))
        {
            if (MakeFolder(Path.GetDirectoryName(mount.Target)!) && new FileInfo(mount.Target).LinkTarget is null)
                Mount(mount, "", Machine);
        }

        Covered!.Restore();
    }

    /// <summary>A folder cannot be deleted while something is mounted on it.</summary>
    public void DetachMounts()
    {
        SandboxCalls.TryDetach(Pod);
        foreach (var mount in Enumerable.Reverse(_mounts)) SandboxCalls.TryDetach(mount.Target);
    }

    private bool IsInMemory(SandboxMount mount) => mount.Target == _temporary && mount.Kind is MountKind.Scratch or MountKind.Temporary;

    /// <summary>As in Kubernetes, a program that clears the volume around its token keeps the token.</summary>
    private bool IsReadOnly(SandboxMount mount) =>
        mount.Kind == MountKind.Account && Around(mount).Any(outer => outer.Kind == MountKind.Scratch);

    /// <summary>A replacement inside another mount gets a link from <see cref="CoveredFiles"/> instead.</summary>
    private bool IsBound(SandboxMount mount) => mount.Kind == MountKind.Replacement
        ? !Around(mount).Any()
        : IsReadOnly(mount) || !(IsInMemory(mount) || _contained.Contains(mount));

    private IEnumerable<SandboxMount> Around(SandboxMount mount) => _mounts.Where(outer => IsBelow(mount.Target, outer.Target));

    private void RefuseHiddenProgram()
    {
        if (_mounts.Find(mount => mount.Target == "/" || mount.Target == Paths.Program?.Resolved) is { } hiding)
            throw new IOException($"the volume at {hiding.Target} would hide the program. Change the volume's mountPath.");
    }

    /// <param name="top">Where the new root is.</param>
    /// <param name="machine">Where the machine's root is.</param>
    private void Mount(SandboxMount mount, string top, string machine)
    {
        var (source, place) = (machine + mount.Source, top + mount.Target);
        if (!mount.HasPointIn(top))
        {
            Directory.CreateDirectory(mount.IsFolder ? place : Path.GetDirectoryName(place)!);
            if (!mount.IsFolder) File.WriteAllBytes(place, []);
        }

        if (IsReadOnly(mount)) SandboxCalls.BindReadOnly(source, place);
        else SandboxCalls.Bind(source, place);
    }

    private void Mirror(string folder)
    {
        Directory.CreateDirectory(root + folder);
        // The folder may be missing or unreadable, but known paths must be there.
        foreach (var path in Entries(folder).Union(EntriesToward(folder, _private.Concat(Paths.Named)), StringComparer.Ordinal))
        {
            if (path is Machine or Pod || _mounts.Exists(mount => mount.Target == path)) continue;
            if (_private.Exists(other => IsInside(other, path))) Mirror(path);
            else Bind(path);
        }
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

        File.CreateSymbolicLink(root + path, Machine + path);
    }
}
