using static MiniKube.Testing.Host.Sandbox.SandboxPaths;

namespace MiniKube.Testing.Host.Sandbox;

/// <summary>Lets a program start and read its project when a volume or <c>/tmp</c> covers them. No path through a volume leads to a file
/// that the program can change on the machine.</summary>
/// <remarks>A volume gets only symbolic links, so clearing it succeeds, and they lead to a private copy below <see cref="Copy"/>.
/// The program itself runs below <see cref="Work"/>, which clearing a volume does not touch. That is a second copy, in which the working
/// folder alone is the machine's, as it is for a project that lies elsewhere.</remarks>
internal sealed class CoveredFiles
{
    private const string Copy = $"{Pod}/copy", Work = $"{Pod}/work";

    private readonly List<SandboxMount> _mounts, _covering;
    private readonly ProgramPaths _paths;
    private readonly List<(string Path, string Target)> _links = [];
    private readonly SortedSet<string> _copied = new(StringComparer.Ordinal);
    private readonly PrivateCopies _copies;
    private readonly SandboxMount? _aroundFolder;
    private readonly bool _startsInMount;

    /// <summary>Reads the machine's files, so it must be called before the sandbox is entered.</summary>
    /// <param name="mounts">A mount comes before those inside it.</param>
    public CoveredFiles(List<SandboxMount> mounts, ProgramPaths paths, string temporary)
    {
        (_mounts, _paths) = (mounts, paths);
        _covering = mounts.FindAll(mount => mount.IsFolder && (mount.Kind == MountKind.Temporary
            || (mount.Target == temporary ? paths.Named : paths.Needed).Any(path => Around(path) == mount)));
        _aroundFolder = paths.WorkingFolder is { } folder ? Around(folder) : null;
        // A mount point can be added to a working folder only among the links.
        _startsInMount = _aroundFolder is not null && ((_aroundFolder.Kind == MountKind.Temporary && paths.WorkingFolder == temporary)
            || mounts.Exists(mount => IsInWorkingFolder(mount) && !mount.HasPointIn("")));
        foreach (var mount in _covering)
        {
            if (mount.Kind != MountKind.Temporary) _copied.Add(mount.Target);
            var isWhole = mount.Kind == MountKind.Temporary || mount.Target == paths.Home
                || (_startsInMount && mount.Target == paths.WorkingFolder);
            PlanLinks(mount, mount.Target, isWhole);
        }

        _copied.RemoveWhere(path => _copied.Any(other => IsBelow(path, other)));
        var linked = _links.Where(link => IsBelow(link.Target, Copy)).Select(link => link.Target[Copy.Length..]);
        _copies = new PrivateCopies(SandboxCalls.MountPoints(), [.. paths.Named.Where(path => path != temporary), .. linked]);
    }

    public bool Covers(string path) => (Around(path) ?? Around(SandboxCalls.Resolve(path))) is not null;

    /// <summary>The path by which to start the program.</summary>
    public string Program(string path)
    {
        if (_paths.Program is not var (given, entry, _) || given != path) return path;
        return Around(entry) is not null ? Work + entry : Around(given) is not null ? entry : given;
    }

    /// <summary>The folder in which to start the program.</summary>
    public string WorkingFolder => (_aroundFolder is null || _startsInMount ? "" : Work) + _paths.WorkingFolder;

    /// <summary>Whether the working folder's usual path leads to a copy of it.</summary>
    public bool CopiesWorkingFolder => _aroundFolder is { Kind: not MountKind.Temporary };

    /// <summary>Makes new copies in an empty <see cref="Pod"/>, and puts back the links that an earlier instance has deleted.</summary>
    public void Restore()
    {
        foreach (var path in _copied) _copies.Show(path, Copy);
        foreach (var mount in _mounts.Where(mount => !IsInWorkingFolder(mount))) AddToWork(mount);
        // A working folder that is the mount path itself stays a copy, because it is the volume that the program may mean to clear.
        if (_paths.WorkingFolder is { } folder && CopiesWorkingFolder && folder != _aroundFolder!.Target && !_startsInMount)
            SandboxCalls.Bind(Machine + folder, Work + folder);
        foreach (var mount in _mounts.Where(IsInWorkingFolder)) AddToWork(mount);
        foreach (var (path, target) in _links)
        {
            if (MakeFolder(Path.GetDirectoryName(path)!) && !Path.Exists(path)) File.CreateSymbolicLink(path, target);
        }
    }

    /// <summary>The innermost volume that has this path, or <c>/tmp</c>.</summary>
    private SandboxMount? Around(string path) =>
        _mounts.FindLast(mount => mount.Kind != MountKind.Replacement && IsInside(path, mount.Target));

    private bool IsInWorkingFolder(SandboxMount mount) => _paths.WorkingFolder is { } folder && IsBelow(mount.Target, folder);

    /// <param name="isWhole">All entries of the folder get a link, not only those that lead to named paths.</param>
    private void PlanLinks(SandboxMount mount, string folder, bool isWhole)
    {
        var named = EntriesToward(folder, _paths.Named.Where(path => Around(path) == mount));
        var others = isWhole ? Entries(folder).Where(entry => mount.Kind != MountKind.Temporary || !IsLeftover(entry, mount)) : [];
        foreach (var entry in named.Union(others, StringComparer.Ordinal))
        {
            if (_mounts.FindLast(inner => inner.Target == entry) is { } inner)
            {
                if (inner.Kind == MountKind.Replacement) _links.Add((entry, Machine + inner.Source));
            }
            else if (_mounts.Exists(inner => IsBelow(inner.Target, entry))) PlanLinks(mount, entry, isWhole: true);
            else if (mount.Kind == MountKind.Temporary) PlanSharedLink(mount, entry);
            else if (SandboxCalls.Resolve(entry) is var real && new FileInfo(real).LinkTarget is null)
            {
                _copied.Add(real);
                _links.Add((entry, Copy + real));
            }
        }
    }

    /// <summary>A symbolic link of the machine must be followed in the sandbox, because it may lead to a volume.</summary>
    private void PlanSharedLink(SandboxMount temporary, string entry)
    {
        if (new FileInfo(entry).LinkTarget is { } target) _links.Add((entry, target));
        else if (_mounts.Exists(mount => IsBelow(mount.Path, entry))) PlanLinks(temporary, entry, isWhole: true);
        else _links.Add((entry, Work + entry));
    }

    /// <summary>An operator that once ran on the machine may have left a folder of certificates, which all sandboxes would share.</summary>
    private static bool IsLeftover(string path, SandboxMount temporary) =>
        path.StartsWith($"{temporary.Target}/k8s-", StringComparison.Ordinal) || path.Contains("cert", StringComparison.Ordinal);

    private void AddToWork(SandboxMount mount)
    {
        if (mount.Kind == MountKind.Temporary)
            SandboxCalls.TryBind(Machine + mount.Target, Directory.CreateDirectory(Work + mount.Target).FullName);
        else if (_covering.Contains(mount)) _copies.Show(mount.Target, Work);
        else if (mount.HasPointIn(Work)) SandboxCalls.Bind(Machine + mount.Source, Work + mount.Target);
    }
}
